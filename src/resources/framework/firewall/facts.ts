/** @module Detects which firewall a host uses, and reads its rules. */

import { script } from "../../../host/shell/script.ts";
import { oneOf, string } from "../../../values/schema/schema.ts";
import {
  buildUnconfirmedChangeScript,
  connectionScript,
  hasUnconfirmedChange,
  parseConnection,
  type SshConnection,
} from "../accounts/ssh-connection.ts";
import { type FactQuery, isPlanRead, type ReadResult } from "../fact-query.ts";
import { buildSectionsScript, parseSections, type Sections } from "../query-output-sections.ts";
import type { FollowUpHooks } from "../read-hooks.ts";
import { definiteValue, type Planned } from "../typed-settings.ts";
import type { FirewallBackend, FirewallSnapshot } from "./firewall.ts";
import { firewalld } from "./firewalld.ts";
import { nftables } from "./nftables.ts";
import { parseRuleset, rulesetScript, type Table } from "./ruleset.ts";
import { ufw } from "./ufw.ts";

/**
 * The supported firewalls, in order of preference. nftables is last, because firewalld and ufw are built on top of it.
 */
const backends: readonly FirewallBackend[] = [firewalld, ufw, nftables];

/** The settings that select a firewall. */
export const firewallSelection = {
  backend: oneOf(["firewalld", "ufw", "nftables"], {
    optional: true,
    identity: true,
    description:
      "The firewall to configure: `firewalld`, `ufw` or `nftables`. If omitted, Conn3x uses the first of these that is active. If no firewall is active, it uses ufw if that is installed, and nftables otherwise. With nftables, the rules are kept in a separate table, `inet conn3x`.",
  }),
  zone: string({
    identity: true,
    optional: true,
    description:
      "The firewalld zone to add the rule to. If omitted, firewalld's default zone is used, and a new rule is refused if all interfaces are in other zones.",
    check: (zone) => (/^\w[\w/-]*$/.test(zone) ? undefined : "must be the name of a zone"),
  }),
};

export type FirewallSelection = typeof firewallSelection;

export interface FirewallFacts {
  readonly backend: FirewallBackend["name"];
  readonly firewall: FirewallSnapshot;
  /**
   * The client address and server port of the current SSH connection, as seen from the host. They are only fetched when
   * a change is planned.
   */
  readonly connection?: SshConnection | undefined;
  /** The tables of all programs. They are not read before a change, or in an image. */
  readonly ruleset: readonly Table[];
}

/**
 * Identifies the firewall backend and firewalld zone to query. A null backend means auto-detection, and an empty zone
 * means the default zone.
 */
export type FirewallQueryKey = readonly [backend: string | null, zone: string];

const listCandidateBackends = ([configured]: FirewallQueryKey): readonly FirewallBackend[] =>
  backends.filter(({ name }) => configured === null || name === configured);

/** The query that reads a host's firewall rules. Its result is `absent` if the host has no firewall. */
export const firewallFacts: FactQuery<FirewallFacts, FirewallQueryKey, Planned<FirewallSelection>> = {
  subject(settings) {
    const zone = definiteValue(settings.zone);
    return zone === undefined ? [definiteValue(settings.backend) ?? null, ""] : ["firewalld", zone];
  },
  buildScript: (subjects, isApplying) =>
    buildSectionsScript(
      // The other firewalls cannot store rules without loading them.
      script`if [ -n "$c3x_image" ]; then
c3x_section image
${nftables.buildQuery([], false)}
elif ! [ -O /proc/1 ]; then c3x_section denied; else`,
      buildUnconfirmedChangeScript(isApplying),
      ...[...new Set(subjects.flatMap(listCandidateBackends))].map(({ buildQuery }) =>
        buildQuery([...new Set(subjects.map(([, zone]) => zone))], isApplying === true),
      ),
      ...(isApplying ? [] : [rulesetScript]),
      script`fi`,
    ),
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const ruleset = parseRuleset(sections);
    return subjects.map((subject) => selectFirewall(sections, subject, ruleset));
  },
};

function selectFirewall(
  sections: Sections,
  subject: FirewallQueryKey,
  ruleset: readonly Table[],
): ReadResult<FirewallFacts> {
  if (sections.has("denied"))
    return {
      state: "unreadable",
      why: "cannot be read, because only root can read the firewall. Set become = true",
    };
  if (sections.has("image") && !listCandidateBackends(subject).includes(nftables))
    return { state: "unreadable", why: 'cannot be managed in an image, except with backend = "nftables"' };
  const installed: FirewallFacts[] = [];
  for (const backend of listCandidateBackends(subject)) {
    const firewall = backend.parse(sections, subject[1]);
    if (typeof firewall === "string") return { state: "unreadable", why: firewall.replace(/\.$/, "") };
    if (firewall !== undefined) installed.push({ backend: backend.name, firewall, ruleset });
  }
  const facts = installed.find(({ firewall }) => firewall.isActive) ?? installed[0];
  return facts === undefined
    ? { state: "absent" }
    : { state: "present", facts, isUnconfirmed: hasUnconfirmedChange(sections) };
}

export const firewallFollowUp: FollowUpHooks<FirewallSelection, FirewallFacts> = {
  buildProbe: ({ purpose }) =>
    isPlanRead(purpose) ? { type: "script", script: buildSectionsScript(connectionScript) } : undefined,
  parse: ({ response, facts }) => ({ ...facts, connection: parseConnection(parseSections(response.stdout)) }),
};
