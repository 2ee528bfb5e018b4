/** @module Classifies a planned change by its effect on the host. */

import { isLiveRead } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { isIdle } from "../../revision/forecast.ts";
import { runsBeforeAction } from "../../revision/maintenance-change.ts";
import { isOnboardedAssertion, isRecordedWithoutRunning } from "../../revision/onboarding-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isObservable } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { isCreatedWithoutRunning } from "../maintenance/actions.ts";
import type { PlannedChange } from "../plan.ts";

/**
 * The effect of a planned change on its host.
 *
 * - `new`, `updated`, `replaced`, `removed`: the object is created, updated, replaced or deleted.
 * - `taken_over`: an existing object is adopted and changed.
 * - `adopted`: an existing object is adopted and is already up to date.
 * - `runs`: a command, a handler or another step without a readable object runs.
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
  | "kept"
  | "forgotten"
  | "recorded"
  | "left_out"
  | "none";

export function classifyEffect(change: PlannedChange): ChangeEffect {
  const { decision, type, role } = change;
  const { action } = decision;
  if (isLiveRead(kinds.get(type))) return "none";
  if (change.condition !== undefined) return classifyProcedureStep(change);
  if (change.importing !== undefined && (action === "none" || action === "update"))
    return changesHost(change) ? "taken_over" : "adopted";
  if (action === "none") return change.movedFrom === undefined ? "none" : "recorded";
  if (runsBeforeAction(change)) return "runs";
  // A sharded run decodes the objects of unchanged steps only if they are read.
  const { before, after } = change;
  // A step that was skipped by its `when` condition never created anything, so it is only removed from the state.
  if (action === "delete") return isSkipped(before) ? "forgotten" : classifyRemoval(change);
  if (isIdle(decision) && role === "handler") return "left_out";
  if (decision.skip?.isCertain) return "recorded";
  if (decision.runs) return "runs";
  if (isRecordedWithoutRunning(decision)) return "recorded";
  if (isSkipped(after))
    return action === "update" && !isSkipped(before) ? classifyRemoval(change) : "left_out";
  if (role === "handler") return action === "update" || isCreatedWithoutRunning(change) ? "recorded" : "runs";
  if (action === "update" && (!changesRevision(change) || (isIdle(decision) && !isSkipped(before))))
    return "recorded";
  if (!hasReadableObject(type)) return isOnboardedAssertion(change) ? "recorded" : "runs";
  if (action === "update" && !isSkipped(before)) return "updated";
  if (action === "replace") return isIdle(decision) ? "recorded" : "replaced";
  if (leavesHostAlone(decision) && decision.found === undefined) return "recorded";
  return decision.found === "different" ? "taken_over" : decision.found === "as_wanted" ? "adopted" : "new";
}

/** Classifies a step or handler of a procedure. A procedure has no state, so it neither adopts nor records an object. */
function classifyProcedureStep({ decision, type, after, condition }: PlannedChange): ChangeEffect {
  if (isSkipped(after)) return "left_out";
  if (isIdle(decision)) return "none";
  if (!hasReadableObject(type)) return "runs";
  const isNew = decision.found === undefined && condition !== "outdated" && hasOwnObject(type);
  return isNew ? "new" : "updated";
}

/** A kind without `on_remove` changes existing objects on the host instead of creating one. */
const hasOwnObject = (type: string): boolean => kinds.get(type)?.schema.attributes.on_remove !== undefined;

/**
 * Classifies a step that is deleted or disabled by `when`. Its object is either removed from the host, kept there, or
 * never existed.
 */
function classifyRemoval({ decision: { keeps, removesNothing }, role }: PlannedChange): ChangeEffect {
  if (
    keeps === "no_object" ||
    keeps === "host_removed" ||
    role === "handler" ||
    (keeps === undefined && removesNothing)
  )
    return "forgotten";
  return keeps === undefined ? "removed" : "kept";
}

const isSkipped = (object: Value): boolean => getPath(object, at("skipped"))?.data === true;

/**
 * Checks whether a change modifies the host. The provider changes the computed `revision` attribute whenever an update
 * touches the host, so any other update affects only the state.
 */
export function changesHost(change: PlannedChange): boolean {
  if (isLiveRead(kinds.get(change.type))) return false;
  const { decision } = change;
  if (leavesHostAlone(decision) || isRecordedWithoutRunning(decision) || decision.skip?.isCertain)
    return false;
  return decision.action === "update" ? changesRevision(change) : decision.action !== "none";
}

const leavesHostAlone = (decision: PlannedChange["decision"]): boolean =>
  isIdle(decision) || decision.onboarding?.outcome === "required";

function changesRevision({ before, after }: PlannedChange): boolean {
  const [old, now] = [before, after].map((object) => getFields(object)?.get("revision"));
  return old === undefined || now === undefined || !valuesEqual(old, now);
}

/**
 * Checks whether a resource type manages something that can be read back from a host, such as a file, as opposed to
 * running a command.
 */
function hasReadableObject(type: string): boolean {
  const kind = kinds.get(type);
  if (kind === undefined) return true;
  return kind.role === "step" && isObservable(kind.schema);
}
