/**
 * @module Lists the operations that make up a resource replacement, in execution order: deleting the old object,
 * creating the new one and updating dependent resources (rule U2).
 */

import type { PlannedChange } from "../../engine/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";

/**
 * Returns the steps of a replacement, such as `create the new object` and `update conn3x_file.web__b["web1"]`. The list
 * is empty for any other action.
 *
 * @param name returns the display name for an address
 * @param all the changes of the plan, keyed by address
 */
export function listReplacementSteps(
  { decision, role, dependants = [] }: PlannedChange,
  name: (address: string) => string,
  all: ReadonlyMap<string, PlannedChange>,
): readonly string[] {
  // A handler has no object on the host to delete or create.
  if (decision.action !== "replace" || role === "handler") return [];
  const changing = dependants.flatMap((address) => all.get(address) ?? []);
  const replaced = changing.filter((change) => isReplaced(change) && change.role !== "handler");
  const listDeletions = (first: boolean) =>
    replaced
      .filter((change) => (change.decision.createFirst === true) !== first)
      .map(({ address }) => `delete the old object of ${name(address)}`);
  const dependantSteps = changing.map((change) => `${getActionVerb(change)} ${name(change.address)}`);
  const end = `${decision.keeps === undefined ? "delete" : "forget"} the old object`;
  return decision.createFirst === true
    ? [...listDeletions(true), "create the new object", ...dependantSteps, ...listDeletions(false), end]
    : [...listDeletions(true), end, "create the new object", ...dependantSteps];
}

const isReplaced = ({ decision }: PlannedChange): boolean => decision.action === "replace";

function getActionVerb(change: PlannedChange): string {
  const { action } = change.decision;
  if (change.role === "handler")
    return action === "update" && decideHandlerRun(change).outcome === "skipped"
      ? "update (without running)"
      : "run";
  return action === "replace" ? "create the new object of" : action;
}
