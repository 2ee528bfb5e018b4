/**
 * @module What a planned change comes to on its host, in the words of circuits.
 */

import { kinds } from "../../resources/index.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { valuesEqual } from "../../values/equal.ts";
import { at } from "../../values/path.ts";
import { isObservable } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { getPath } from "../../values/walk.ts";
import type { PlannedChange } from "../plan.ts";

/**
 * - `new`, `updated`, `replaced`, `removed`: as the word says
 * - `taken_over`: it is on the host already, and is changed
 * - `adopted`: it is on the host already, as wanted
 * - `runs`: a command, a handler, or whatever else leaves nothing that could be looked at
 * - `kept`: it leaves the state and stays on the host
 * - `forgotten`: it leaves the state, and there is nothing of it on the host
 * - `recorded`: only the state changes
 * - `left_out`: its `when` is false, or no step notifies it on this host
 * - `none`: nothing at all
 */
export type Effect =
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

export function effectOf(change: PlannedChange): Effect {
  const { decision, type, role, before, after } = change;
  const { action } = decision;
  if (change.importing !== undefined && (action === "none" || action === "update"))
    return changesHost(change) ? "taken_over" : "adopted";
  switch (action) {
    case "none":
      return change.movedFrom === undefined ? "none" : "recorded";
    case "delete":
      // An instance whose `when` is false has no object on the host.
      return isSkipped(before) ? "forgotten" : endOf(change);
    default:
  }
  if (decision.runs) return "runs";
  if (isSkipped(after)) return action === "update" && !isSkipped(before) ? endOf(change) : "left_out";
  if (role === "handler") return action === "update" ? "recorded" : "runs";
  if (action === "update" && !changesHost(change)) return "recorded";
  if (!isLookedAt(type)) return "runs";
  if (action === "update" && !isSkipped(before)) return "updated";
  if (action === "replace") return "replaced";
  return decision.found === "different" ? "taken_over" : decision.found === "as_wanted" ? "adopted" : "new";
}

/** Of what leaves the state, or whose `when` turns false. */
function endOf({ decision: { keeps }, role }: PlannedChange): Effect {
  if (keeps === "no_object" || role === "handler") return "forgotten";
  return keeps === undefined ? "removed" : "kept";
}

const isSkipped = (object: Value): boolean => getPath(object, at("skipped"))?.data === true;

/** Whether something is to be done on the host: an update that keeps its revision only records settings. */
export function changesHost({ before, after, decision }: PlannedChange): boolean {
  if (decision.action !== "update") return decision.action !== "none";
  const [old, now] = [before, after].map((object) => fieldsOf(object)?.get("revision"));
  return old === undefined || now === undefined || !valuesEqual(old, now);
}

/** Whether what resources of the type make can be found on a host. */
function isLookedAt(type: string): boolean {
  const kind = kinds.get(type);
  if (kind === undefined) return true;
  return kind.role === "step" && isObservable(kind.schema);
}
