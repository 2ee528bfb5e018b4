/**
 * @module Implements `-drift-only`, which selects the hosts whose whole plan consists of drift repairs and the handlers
 * that they notify.
 */

import { describeDataLoss, findRepairRisk, isLiveReadType, leavesHostUnchanged } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isIdle } from "../../revision/forecast.ts";
import {
  type ChangeReasonKind,
  getPendingWork,
  type PropertyChange,
  type Reason,
} from "../../revision/plan-decision.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { displayName } from "../../values/step-name.ts";
import { withoutReads } from "../event.ts";
import { isStateUpkeep, omitsSteps, type Plan, type PlannedChange, updatesOnlyState } from "../plan.ts";
import type { RunOptions } from "../run-options.ts";
import { copiesOtherSteps, listUserEdits, listUserReasons } from "../user-reasons.ts";
import { createFailedRun, type RunAwaitingApply } from "./run.ts";

/** A change that is not a drift repair. The reason is a phrase that follows the name of its step. */
interface Obstacle {
  readonly change: PlannedChange;
  readonly reason: string;
}

/**
 * Starts a run that only repairs drift. It plans again without each host that needs a review, until no such host is left.
 *
 * The first plan skips the refresh, which would hide the edit of a deleted object, and an unfinished or newly notified
 * handler that a repair also notifies.
 *
 * @param start starts one attempt with a provider of its own
 */
export async function startDriftOnlyRun(
  options: RunOptions,
  start: (options: RunOptions) => Promise<RunAwaitingApply>,
): Promise<RunAwaitingApply> {
  const obstacles = new Map<string, Obstacle>();
  const [withheld, exclude] = [[] as string[], [...(options.exclude ?? [])]];
  let { events } = options;
  for (let refresh = false; ; refresh = true) {
    const run = await start({ ...options, repairsOnly: true, refresh, withheld, exclude, events });
    if (run.plan === undefined || options.signal?.aborted) return run;
    const found = findObstacles(run.plan, refresh);
    if (refresh && found.length === 0) return withObstacles(run, [...obstacles.values()]);
    const errors = await run.close();
    if (errors.length > 0) return createFailedRun(errors);
    if (
      found.length > 0 &&
      found.every(({ change }) => exclude.includes(change.address) && obstacles.has(change.address))
    )
      throw new Error(`${found[0]!.change.address} is still planned after it was excluded.`);
    for (const [host, here] of Map.groupBy(found, ({ change }) => change.host)) {
      // A handler that other hosts share stays selected without its own host.
      const isExcluded = host === undefined || obstacles.has(host);
      if (isExcluded) exclude.push(...here.map(({ change }) => change.address));
      else withheld.push(host);
      for (const one of isExcluded ? here : here.slice(0, 1))
        obstacles.set(isExcluded ? one.change.address : host, one);
    }
    if (refresh) events = withoutReads(options.events);
  }
}

function findObstacles({ changes, coverage }: Plan, isRefreshed: boolean): readonly Obstacle[] {
  // The edit of a step that the user has not selected shows only in the settings that other steps copy from it.
  const mayHideEdits = omitsSteps(coverage) && !isRefreshed;
  return changes
    .flatMap((change) => {
      const reason =
        mayHideEdits && copiesOtherSteps(change) ? reasons.edit : findReason(change, isRefreshed);
      return reason === undefined ? [] : [{ change, reason }];
    })
    .sort((a, b) => reasonOrder.indexOf(a.reason) - reasonOrder.indexOf(b.reason));
}

/** The reasons for a review. A host is listed with the first one that applies to any of its changes. */
const reasons = {
  machine: "is on a machine that was replaced",
  unfinished: "is pending after a failed, restored or interrupted change",
  edit: "has a configuration change",
  content: "could install a newer commit, package or other content",
  reboot: "would reboot the host",
  dataLoss: "would delete data",
  data: "would be created again without its data",
  script: "would run a script or a role",
  unknown: "depends on a value that is known only after the apply",
};
const reasonOrder = Object.values(reasons);

/** The reasons for a change that a repair can have, or can cause in a later step. */
const repairReasons: readonly ChangeReasonKind[] = [
  "drift",
  "gone",
  "invalidated",
  "dependency_updated",
  "dependency_replaced",
  "triggers",
  "condition",
  "unknown_input",
];

/** Returns the reason why a change needs a review, or undefined if it can be applied unattended. */
function findReason(change: PlannedChange, isRefreshed: boolean): string | undefined {
  const { decision, type, movedFrom, importing } = change;
  if (movedFrom !== undefined || importing !== undefined) return reasons.edit;
  if (decision.action === "none" || isStateUpkeep(change)) return undefined;
  const has = (...wanted: ChangeReasonKind[]) => decision.reasons.some(({ kind }) => wanted.includes(kind));
  // The host that needs the run is left out, and the next plan then has no run.
  if (has("shared_run")) return undefined;
  if (decision.keeps === "host_replaced" || decision.reasons.some(({ rebuilt }) => rebuilt))
    return reasons.machine;
  if (isLiveReadType(type)) return has("create", "removed", "host_removed") ? reasons.edit : undefined;
  if (decision.isRestored || getPendingWork(decision) !== undefined) return reasons.unfinished;
  const causes = listUserReasons(change).filter((reason) => !leavesStepAsItIs(change, reason));
  if (causes.length === 0 && updatesOnlyState(change)) return undefined;
  const isReplacedForDrift = decision.drift.length > 0 && listUserEdits(change).length === 0;
  const isRepair = ({ kind }: { readonly kind: ChangeReasonKind }) =>
    repairReasons.includes(kind) || (isReplacedForDrift && ["cannot_update", "identity"].includes(kind));
  if (!causes.every(isRepair)) return reasons.edit;
  const isDisabled = wasSkipped(getFields(change.after));
  const losesLastStep = change.role === "handler" && isDisabled && !wasSkipped(getFields(change.before));
  if (losesLastStep) return reasons.edit;
  const doesNothing = isIdle(decision) || isDisabled || leavesHostUnchanged(type);
  if (doesNothing) return undefined;
  if (has("triggers") && hidesEdit(change, isRefreshed)) return reasons.edit;
  if (!isRefreshed) return undefined;
  if (describeDataLoss(change) !== undefined) return reasons.dataLoss;
  const risk = findRepairRisk(change);
  if (risk !== undefined) return reasons[risk];
  return causes.some(({ kind }) => kind === "unknown_input") ? reasons.unknown : undefined;
}

/**
 * Checks whether a reason only updates the state, and nothing that a later apply relies on (rule D8). An upgrade causes
 * such updates in generated settings, and in the conditions and disabled steps of a ready-made module.
 */
function leavesStepAsItIs(
  { role, decision, before, after }: PlannedChange,
  { kind, paths = [] }: Reason,
): boolean {
  if (kind === "bookkeeping") return true;
  if (kind !== "config" || role !== "step" || decision.action !== "update") return false;
  const [old, now] = [getFields(before), getFields(after)];
  if (wasSkipped(old) !== wasSkipped(now)) return false;
  // A step that has been applied may still own its object while it is disabled.
  if (wasSkipped(now)) return now!.get("applied")!.data !== true;
  return paths.length > 0 && paths.every((path) => getRootName(path) === "when");
}

/**
 * Checks whether a triggered change stems from an edit, such as an added `notify`. A repair makes the revision of its step
 * unknown (rule C2), and changes no known setting.
 */
function hidesEdit(change: PlannedChange, isRefreshed: boolean): boolean {
  const { decision, isShared } = change;
  if (decision.action === "create") return true;
  const [triggers, others] = [true, false].map((wanted) =>
    listUserEdits(change).filter(({ path }) => (getRootName(path) === "triggers") === wanted),
  );
  const isKnown = ({ after }: PropertyChange) => after === undefined || isWhollyKnown(after);
  if (others!.some(isKnown)) return true;
  // The triggers of a shared handler still include the hosts that the first plan excludes.
  return isShared ? isRefreshed && triggers!.every(isKnown) : triggers!.some(isKnown);
}

function withObstacles(run: RunAwaitingApply, obstacles: readonly Obstacle[]): RunAwaitingApply {
  if (obstacles.length === 0) return run;
  const diagnostics = [...run.diagnostics, reviewWarning(obstacles)];
  const needsReview = [...new Set(obstacles.map(({ change }) => change.host ?? change.address))];
  return { ...run, diagnostics, plan: { ...run.plan!, diagnostics, needsReview } };
}

function reviewWarning(obstacles: readonly Obstacle[]): Diagnostic {
  const describe = ({ change, reason }: Obstacle) =>
    `${displayName({ ...change, host: undefined })} ${reason}`;
  const lines = [...Map.groupBy(obstacles, describe)].map(([text, group]) => {
    const hosts = group.flatMap(({ change }) => change.host ?? []);
    return `  - ${hosts.length === 0 ? "" : `${formatNameList(hosts)}: `}${text}`;
  });
  return warningDiagnostic(
    "hosts-need-review",
    "Some hosts need a review",
    `-drift-only leaves these hosts unchanged, because their plans contain more than drift repairs:\n${lines.join("\n")}\nTo review their changes, run "conn3x plan".`,
  );
}
