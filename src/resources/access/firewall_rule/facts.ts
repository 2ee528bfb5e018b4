/** @module Detects which firewall a host uses, and reads its rules. */

import {
  buildSectionsScript,
  buildUnconfirmedChangeScript,
  connectionScript,
  definiteValue,
  type FactQuery,
  type FollowUpHooks,
  hasUnconfirmedChange,
  isPlanRead,
  type Planned,
  parseConnection,
  parseSections,
  type ReadResult,
  type Sections,
  type SshConnection,
  script,
} from "../../framework/index.ts";
import type { FirewallBackend, FirewallSnapshot } from "./firewall.ts";
import { firewalld } from "./firewalld.ts";
import { findDroppingTable, listChainsScript, nftables } from "./nftables.ts";
import type { FirewallRuleSettings } from "./schema.ts";
import { ufw } from "./ufw.ts";

/**
 * The supported firewalls, in order of preference. nftables is last, because firewalld and ufw are built on top of it.
 */
const backends: readonly FirewallBackend[] = [firewalld, ufw, nftables];

/** The settings that select a firewall. */
export type FirewallSelection = Pick<FirewallRuleSettings, "backend" | "zone">;

export interface FirewallFacts {
  readonly backend: FirewallBackend["name"];
  readonly firewall: FirewallSnapshot;
  /**
   * The client address and server port of the current SSH connection, as seen from the host. They are only fetched when
   * a change is planned.
   */
  readonly connection?: SshConnection | undefined;
  readonly droppingTable?: string | undefined;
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
      script`fi`,
    ),
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    return subjects.map((subject) => selectFirewall(sections, subject));
  },
};

function selectFirewall(sections: Sections, subject: FirewallQueryKey): ReadResult<FirewallFacts> {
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
    if (firewall !== undefined)
      installed.push({
        backend: backend.name,
        firewall,
      });
  }
  const facts = installed.find(({ firewall }) => firewall.isActive) ?? installed[0];
  return facts === undefined
    ? { state: "absent" }
    : { state: "present", facts, isUnconfirmed: hasUnconfirmedChange(sections) };
}

export const firewallFollowUp: FollowUpHooks<FirewallSelection, FirewallFacts> = {
  buildProbe: ({ facts: { backend }, purpose }) =>
    isPlanRead(purpose)
      ? {
          type: "script",
          script: buildSectionsScript(
            connectionScript,
            ...(backend === "nftables" ? [listChainsScript] : []),
          ),
        }
      : undefined,
  parse({ response: { stdout }, facts }) {
    const sections = parseSections(stdout);
    return {
      ...facts,
      connection: parseConnection(sections),
      droppingTable: findDroppingTable(sections.lines("chains")),
    };
  },
};
