/**
 * @module Renders a drift report, which shows the expected and actual values of objects that have changed on the hosts
 * since the last apply.
 */

import type { Colors } from "picocolors/types";
import { findDisabledInspection } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { wrapToString } from "../../diagnostics/terminal-text.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import { explainReasons, getDriftCause } from "../../engine/json/index.ts";
import { type DriftMode, parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getDriftType, getPendingWork, type PropertyChange } from "../../revision/plan-decision.ts";
import { getFields } from "../../values/nested-values.ts";
import { stepPath } from "../../values/step-name.ts";
import { restoredReason } from "./change-description.ts";
import { renderDriftBody } from "./circuits/drift-lines.ts";
import { type PlanSectionRenderOptions, renderSections } from "./circuits/plan-sections.ts";
import {
  type DescribedInstanceList,
  describeUnchanged,
  type InstanceDisplayDetails,
} from "./circuits/row-grouping.ts";
import { describeCoverage } from "./circuits/targeting-and-rollout-lines.ts";
import { formatCount } from "./format-count.ts";
import { hidePrivateKeys } from "./hide-private-keys.ts";
import { renderUnmanagedParts, summarizeUnmanaged } from "./unmanaged.ts";
import {
  collectHosts,
  describeUnreadHosts,
  findUnreadHosts,
  formatHostCount,
  formatOnHosts,
  selectComparedChanges,
} from "./unrefreshed-hosts.ts";

/** A resource instance that has drifted since the last apply. */
export interface DriftedInstance {
  readonly change: PlannedChange;
  /** Whether the object was deleted from the host. If so, `changes` is empty. */
  readonly gone: boolean;
  /**
   * Whether the resource is in the configuration but not in the state. Such a resource is not refreshed, so `changes`
   * is empty.
   */
  readonly missing: boolean;
  /** The mode from the instance's `drift` block. In `warn` mode, drift is reported but not reverted. */
  readonly mode: DriftMode;
  /** The drifted attributes, with the expected value in `before` and the actual value in `after`. */
  readonly changes: readonly PropertyChange[];
}

/** Returns the drifted instances among the changes of a `refresh-only` plan. */
export const findDriftedInstances = (changes: readonly PlannedChange[]): readonly DriftedInstance[] =>
  changes.flatMap((change) => {
    const type = getDriftType(change.decision);
    if (type === undefined) return [];
    const [gone, missing] = [type === "deleted", type === "missing"];
    return [{ change, gone, missing, mode: getDriftMode(change), changes: change.decision.drift }];
  });

/** Returns the instances with pending work among the changes of a drift check. */
export const findPendingInstances = (changes: readonly PlannedChange[]): readonly PlannedChange[] =>
  changes.filter(({ decision }) => getPendingWork(decision) !== undefined);

function getDriftMode({ before }: PlannedChange): DriftMode {
  const fields = getFields(before);
  return fields === undefined ? "enabled" : parseDriftPolicy(fields).mode;
}

/** Renders the drifted instances and the unmanaged objects of a `refresh-only` plan, followed by the summary line. */
export function renderDrift(plan: Plan, options: PlanSectionRenderOptions): string {
  const summary = driftSummary(plan, findDriftedInstances(plan.changes), options.colors);
  const unmanaged = renderUnmanagedParts(plan.surveys ?? [], options).map(
    ({ title, text }) => `\n${options.colors.bold(title)}\n\n${text}\n`,
  );
  return `${renderSections(createDriftListing(plan.changes), options)}${unmanaged.join("")}\n${wrapToString(summary, options.width)}\n`;
}

export const createDriftListing = (changes: readonly PlannedChange[]): DescribedInstanceList => ({
  changes,
  describe: (change, expand) => describeInstance(hidePrivateKeys(change), expand),
  verb: findPendingInstances(changes).length === 0 ? "drifted" : "drifted or pending",
});

function describeInstance(change: PlannedChange, expand: boolean): InstanceDisplayDetails {
  const [drift, pending] = [describeDrift(change, expand), getPendingWork(change.decision)];
  if (pending === undefined) return drift;
  if (getDriftType(change.decision) !== undefined) return { ...drift, why: `${drift.why}; ${pending.text}` };
  return { state: "pending", why: pending.text, body: [], sideEffects: [] };
}

function describeDrift(change: PlannedChange, expand: boolean): InstanceDisplayDetails {
  const [drifted] = findDriftedInstances([change]);
  if (drifted === undefined) return describeUnchanged(change);
  if (drifted.missing)
    return {
      state: "new",
      why: "not in the state (never applied, or deleted before the last refresh)",
      body: [],
      sideEffects: [],
    };
  if (drifted.gone) return { state: "gone", why: describeLoss(change), body: [], sideEffects: [] };
  const restored = change.decision.isRestored && restoredReason;
  const causes = drifted.changes.map(
    ({ path }) => restored ?? getDriftCause(change, path) ?? "changed outside Conn3x",
  );
  const why = `${[...new Set(causes)].join(" and ")}${drifted.mode === "warn" ? ' (not reverted because the drift mode is "warn")' : ""}`;
  return { state: "drifted", why, body: renderDriftBody(change, expand), sideEffects: [] };
}

function describeLoss(change: PlannedChange): string {
  const { restored, cause, rebuilt } = explainReasons(change).find(({ kind }) => kind === "gone")!;
  if (rebuilt) return "its host was replaced by another machine";
  return restored ? restoredReason : (cause ?? "deleted outside Conn3x");
}

/** Returns the summary line of a drift report, such as `Drift: 2 instances on 1 of 3 hosts.` */
export function driftSummary(plan: Plan, drifted: readonly DriftedInstance[], colors: Colors): string {
  const { changes } = plan;
  const compared = selectComparedChanges(changes);
  const bySetting = Map.groupBy(compared, findDisabledInspection);
  const read = bySetting.get(undefined) ?? [];
  const all = collectHosts(changes).size;
  const summarize = (label: string, found: readonly PlannedChange[]) =>
    found.length === 0
      ? []
      : [
          `${colors.bold(label)} ${formatCount(found.length, "instance")}${all === 0 ? "" : ` on ${collectHosts(found).size} of ${formatHostCount(all)}`}.`,
        ];
  const changed = drifted.map(({ change }) => change);
  const text =
    [...summarize("Drift:", changed), ...summarize("Pending:", findPendingInstances(changes))].join(" ") ||
    `${colors.bold(colors.green("No drift"))} found in ${formatCount(read.length, "instance")}${formatOnHosts(collectHosts(read).size)}.`;
  const unmanaged = plan.surveys === undefined ? "" : `\n${summarizeUnmanaged(plan.surveys, colors)}`;
  return (
    text +
    describeUninspected(bySetting) +
    describeUnreadHosts(findUnreadHosts(changes), all) +
    describeCoverage(plan) +
    unmanaged
  );
}

const describeUninspected = (bySetting: ReadonlyMap<string | undefined, readonly PlannedChange[]>): string =>
  [...bySetting]
    .map(([setting, group]) => {
      if (setting === undefined) return "";
      const steps = [...new Set(group.map(stepPath))];
      return ` Not inspected: ${formatNameList(steps)}. To inspect ${steps.length === 1 ? "it" : "them"}, set ${setting} = true.`;
    })
    .join("");
