/**
 * @module Renders a drift report, which shows the expected and actual values of objects that have changed on the hosts
 * since the last apply.
 */

import type { Colors } from "picocolors/types";
import { wrapToString } from "../../diagnostics/terminal-text.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import type { PropertyChange } from "../../revision/decision.ts";
import { type DriftMode, ownershipOf } from "../../revision/ownership.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { driftBody } from "./circuits/drift-lines.ts";
import { type Description, type Listing, unremarkable } from "./circuits/group.ts";
import { coverageText } from "./circuits/scope.ts";
import { renderSections, type SectionOptions } from "./circuits/sections.ts";
import { comparedOf, hostCount, hostsOf, onHosts, unreadHosts, unreadText } from "./unread-hosts.ts";

/** An instance whose object differs from the last applied state. */
export interface Drifted {
  readonly change: PlannedChange;
  /** Whether the object was deleted from the host. If so, `changes` is empty. */
  readonly gone: boolean;
  /** Whether the instance is configured but not in the state. If so, it was not read and `changes` is empty. */
  readonly missing: boolean;
  /** The mode from the instance's `drift` block. In `warn` mode, drift is reported but not reverted. */
  readonly mode: DriftMode;
  /** The drifted attributes, with the expected value in `before` and the actual value in `after`. */
  readonly changes: readonly PropertyChange[];
}

/** Returns the drifted instances among the changes of a `refresh-only` plan. */
export const driftedOf = (changes: readonly PlannedChange[]): readonly Drifted[] =>
  changes.flatMap((change) => {
    const gone = change.decision.reasons.some(({ kind }) => kind === "gone");
    const missing = change.decision.reasons.some(({ kind }) => kind === "create");
    const { drift } = change.decision;
    return gone || missing || drift.length > 0
      ? [{ change, gone, missing, mode: modeOf(change), changes: drift }]
      : [];
  });

function modeOf({ before }: PlannedChange): DriftMode {
  const fields = fieldsOf(before);
  return fields === undefined ? "enabled" : ownershipOf(fields).mode;
}

/** Renders the drifted instances of a `refresh-only` plan, followed by the summary line. */
export function renderDrift(plan: Plan, options: SectionOptions): string {
  const summary = driftSummary(plan, driftedOf(plan.changes), options.colors);
  return `${renderSections(driftListing(plan.changes), options)}\n${wrapToString(summary, options.width)}\n`;
}

export const driftListing = (changes: readonly PlannedChange[]): Listing => ({
  changes,
  describe: describeDrift,
  verb: "drifted",
});

function describeDrift(change: PlannedChange, whole: boolean): Description {
  const [drifted] = driftedOf([change]);
  if (drifted === undefined) return unremarkable(change);
  if (drifted.missing)
    return {
      state: "new",
      why: "not in the state (never applied, or deleted before the last refresh)",
      body: [],
      besides: [],
    };
  if (drifted.gone) return { state: "gone", why: "deleted outside Conn3x", body: [], besides: [] };
  const why = `changed outside Conn3x${drifted.mode === "warn" ? ' (not reverted because the drift mode is "warn")' : ""}`;
  return { state: "drifted", why, body: driftBody(change, whole), besides: [] };
}

/** Returns the summary line of a drift report, such as `Drift: 2 instances on 1 of 3 hosts.` */
export function driftSummary(plan: Plan, drifted: readonly Drifted[], colors: Colors): string {
  const { changes } = plan;
  const read = comparedOf(changes);
  const all = hostsOf(changes).size;
  const text =
    drifted.length === 0
      ? `${colors.bold(colors.green("No drift"))} found in ${count(read.length, "instance")}${onHosts(hostsOf(read).size)}.`
      : `${colors.bold("Drift:")} ${count(drifted.length, "instance")}${all === 0 ? "" : ` on ${hostsOf(drifted.map(({ change }) => change)).size} of ${hostCount(all)}`}.`;
  return text + unreadText(unreadHosts(changes), all) + coverageText(plan);
}

const count = (number: number, what: string): string => `${number} ${what}${number === 1 ? "" : "s"}`;
