/** @module Classifies a planned change by its effect on the host. */

import { declaresAbsence, isCheck, runsAnsible } from "../../core/index.ts";
import { isLiveRead } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { isIdle, isUpToDate } from "../../revision/forecast.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { isRecordedWithoutRunning } from "../../revision/onboarding-decision.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { type PlannedChange, updatesOnlyState } from "../plan.ts";

/**
 * The effect of a planned change on its host.
 *
 * - `new`, `updated`, `replaced`, `removed`: the object is created, updated, replaced or deleted. This can differ from
 *   the action on the instance: creating a step with `state = "absent"` removes an object.
 * - `taken_over`: an existing object is adopted and changed.
 * - `adopted`: an existing object is adopted and is already up to date.
 * - `runs`: a command, a handler or another step without a readable object runs.
 * - `checked`: facts are gathered, or an assertion is evaluated.
 * - `kept`: the instance is removed from the state, and its object stays on the host.
 * - `forgotten`: the instance is removed from the state, and has no object on the host or its whole host is forgotten.
 * - `recorded`: only the state changes.
 * - `left_out`: the `when` condition is false, or no step that changes the host notifies the handler.
 * - `none`: nothing changes.
 */
export type ChangeEffect =
  | "new"
  | "taken_over"
  | "adopted"
  | "updated"
  | "replaced"
  | "removed"
  | "runs"
  | "checked"
  | "kept"
  | "forgotten"
  | "recorded"
  | "left_out"
  | "none";

/** Returns the effect of a change on its host. Plans, progress lines, reports and the history all describe this effect. */
export function classifyEffect(change: PlannedChange): ChangeEffect {
  const { decision, type, role } = change;
  const { action } = decision;
  if (isLiveRead(kinds.get(type))) return "none";
  if (change.condition !== undefined) return classifyProcedureStep(change);
  if (change.importing !== undefined && (action === "none" || action === "update"))
    return classifyImport(change);
  if (action === "none") return change.movedFrom === undefined ? "none" : "recorded";
  if (role === "handler") return classifyHandler(change);
  // A sharded run decodes the objects of unchanged steps only if they are read.
  const { before, after } = change;
  // A step that was skipped by its `when` condition never created anything, so it is only removed from the state.
  if (action === "delete") return isSkipped(before) ? "forgotten" : classifyRemoval(change);
  if (decision.runEvidence?.obstacle || isRecordedWithoutRunning(decision)) return "recorded";
  if (isSkipped(after))
    return action === "update" && !isSkipped(before) ? classifyRemoval(change) : "left_out";
  if (action === "update" && (updatesOnlyState(change) || (isIdle(decision) && !isSkipped(before))))
    return "recorded";
  if (isCheck(type)) return "checked";
  return hasReadableObject(type) ? classifyObjectChange(change) : "runs";
}

function classifyHandler(change: PlannedChange): ChangeEffect {
  const { action } = change.decision;
  const { outcome, cause } = decideHandlerRun(change);
  if (outcome !== "skipped") return "runs";
  if (action === "delete") return "forgotten";
  if (cause === "not_notified")
    return action === "update" && !isSkipped(change.before) ? "forgotten" : "left_out";
  return cause === "idle" ? "left_out" : "recorded";
}

/** Classifies the create, update or replacement of an enabled step that manages an object. */
function classifyObjectChange({ decision, type, before, after }: PlannedChange): ChangeEffect {
  const { action, found } = decision;
  const deletes = declaresAbsence(type, after);
  if (action === "update" && !isSkipped(before)) {
    if (deletes) return "removed";
    // A refresh also reports an object as absent if only a part of it is missing.
    return declaresAbsence(type, before) && decision.drift.length === 0 ? "new" : "updated";
  }
  if (action === "replace") return isIdle(decision) ? "recorded" : deletes ? "removed" : "replaced";
  // An earlier step, such as a package, may create the object that is absent now.
  if (deletes && isUpToDate(decision) && !leavesHostAlone(decision)) return "removed";
  if (found === "as_wanted") return deletes ? "recorded" : "adopted";
  if (found === undefined && leavesHostAlone(decision)) return "recorded";
  if (deletes) return "removed";
  if (found === undefined) return "new";
  // A purge must not read as an adoption.
  return decision.removing ? "updated" : "taken_over";
}

function classifyImport(change: PlannedChange): ChangeEffect {
  const { decision, type } = change;
  if (decision.action === "none" || leavesHostAlone(decision) || updatesOnlyState(change)) return "adopted";
  return declaresAbsence(type, change.after) ? "removed" : "taken_over";
}

/** Classifies a step or handler of a procedure. A procedure has no state, so it neither adopts nor records an object. */
function classifyProcedureStep({ decision, type, after, condition }: PlannedChange): ChangeEffect {
  if (isSkipped(after)) return "left_out";
  if (isIdle(decision)) return "none";
  if (!hasReadableObject(type)) return "runs";
  if (declaresAbsence(type, after)) return "removed";
  const isNew = decision.found === undefined && condition !== "outdated" && hasOwnObject(type);
  return isNew ? "new" : "updated";
}

/** A kind without `on_remove` changes existing objects on the host instead of creating one. */
const hasOwnObject = (type: string): boolean => kinds.get(type)?.schema.attributes.on_remove !== undefined;

/**
 * Classifies a step that is deleted or disabled by `when`. Its object is either removed from the host, kept there, or
 * never existed.
 */
function classifyRemoval(change: PlannedChange): ChangeEffect {
  const { keeps, removesNothing } = change.decision;
  if (
    keeps === "no_object" ||
    keeps === "host_removed" ||
    (keeps === undefined ? removesNothing : !hasPriorObject(change))
  )
    return "forgotten";
  return keeps === undefined ? "removed" : "kept";
}

/** Checks whether a stored step has an object on its host, because it was neither skipped nor kept the object absent. */
export const hasPriorObject = ({ type, before, stored = before }: PlannedChange): boolean =>
  !isSkipped(before) && !(declaresAbsence(type, before) && declaresAbsence(type, stored));

const hostChanges: ReadonlySet<ChangeEffect> = new Set([
  "new",
  "taken_over",
  "updated",
  "replaced",
  "removed",
  "runs",
]);

/** Checks whether a change modifies its host. */
export const changesHost = (change: PlannedChange): boolean => hostChanges.has(classifyEffect(change));

const leavesHostAlone = (decision: PlannedChange["decision"]): boolean =>
  isIdle(decision) || decision.onboarding?.outcome === "required";

/**
 * Checks whether a resource type manages something that can be read back from a host, such as a file, as opposed to
 * running a command.
 */
function hasReadableObject(type: string): boolean {
  const kind = kinds.get(type);
  if (kind === undefined) return true;
  return kind.role === "step" && isObservable(kind.schema) && !runsAnsible(type);
}
