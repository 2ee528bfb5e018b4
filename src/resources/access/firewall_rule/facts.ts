/**
 * @module Which firewall a host uses, and its rules.
 */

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
import type { Backend, Firewall } from "./firewall.ts";
import { firewalld } from "./firewalld.ts";
import { askChains, droppingTable, nftables } from "./nftables.ts";
import type { FirewallRuleSettings } from "./schema.ts";
import { ufw } from "./ufw.ts";

/** In the order of preference: the first two are built on the last. */
const backends: readonly Backend[] = [firewalld, ufw, nftables];

export interface FirewallFacts {
  readonly backend: Backend["name"];
  readonly firewall: Firewall;
  readonly isChangeUnconfirmed?: boolean;
  /** Read only for a plan of a change, like {@link droppingTable}. */
  readonly connection?: SshConnection | undefined;
  readonly droppingTable?: string | undefined;
}

/** The zone is empty where the step names none. */
export type FirewallSubject = readonly [backend: string | null, zone: string];

const allowedBy = ([wanted]: FirewallSubject): readonly Backend[] =>
  backends.filter(({ name }) => wanted === null || name === wanted);

/** A host without a firewall has no rule: `absent`. */
export const firewallFacts: FactQuery<FirewallFacts, FirewallSubject, Planned<FirewallRuleSettings>> = {
  subject(settings) {
    const zone = definiteValue(settings.zone);
    return zone === undefined ? [definiteValue(settings.backend) ?? null, ""] : ["firewalld", zone];
  },
  buildScript: (subjects, acts) =>
    buildSectionsScript(
      script`if ! [ -O /proc/1 ]; then c3x_section denied; else`,
      buildUnconfirmedChangeScript(acts),
      ...[...new Set(subjects.flatMap(allowedBy))].map(({ ask }) =>
        ask([...new Set(subjects.map(([, zone]) => zone))], acts === true),
      ),
      script`fi`,
    ),
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    return subjects.map((subject) => choose(sections, subject));
  },
};

function choose(sections: Sections, subject: FirewallSubject): ReadResult<FirewallFacts> {
  if (sections.has("denied"))
    return {
      state: "unreadable",
      why: "cannot be read, because only root can read the firewall. Set become = true",
    };
  const installed: FirewallFacts[] = [];
  for (const backend of allowedBy(subject)) {
    const firewall = backend.parse(sections, subject[1]);
    if (typeof firewall === "string") return { state: "unreadable", why: firewall.replace(/\.$/, "") };
    if (firewall !== undefined)
      installed.push({
        backend: backend.name,
        firewall,
        isChangeUnconfirmed: hasUnconfirmedChange(sections),
      });
  }
  const facts = installed.find(({ firewall }) => firewall.isActive) ?? installed[0];
  return facts === undefined ? { state: "absent" } : { state: "present", facts };
}

export const firewallFollowUp: FollowUpHooks<FirewallRuleSettings, FirewallFacts> = {
  buildProbe: ({ facts: { backend }, purpose }) =>
    isPlanRead(purpose)
      ? {
          type: "script",
          script: buildSectionsScript(connectionScript, ...(backend === "nftables" ? [askChains] : [])),
        }
      : undefined,
  parse({ response: { stdout }, facts }) {
    const sections = parseSections(stdout);
    return {
      ...facts,
      connection: parseConnection(sections),
      droppingTable: droppingTable(sections.lines("chains")),
    };
  },
};
