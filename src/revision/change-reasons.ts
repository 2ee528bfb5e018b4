/** @module Builds the reasons that a plan shows for updating or replacing a resource, such as an edit or drift. */

import { isWhollyKnown } from "../values/nested-values.ts";
import type { Path } from "../values/path.ts";
import type { BlockSchema } from "../values/schema/schema.ts";
import { type ConfigEditsAndDrift, getRootName } from "./edits-and-drift.ts";
import type { DependencyChange, PropertyChange, Reason } from "./plan-decision.ts";

/**
 * Groups the attributes that force a replacement by cause: the attribute identifies the resource (`identity`), is a
 * trigger (`triggers`), or cannot be updated in place (`cannot_update`).
 */
export function replaceReasons(schema: BlockSchema, paths: readonly Path[]): readonly Reason[] {
  const classifyPath = (path: Path): Reason["kind"] => {
    const name = getRootName(path);
    if (schema.attributes[name]?.identity) return "identity";
    return name === "triggers" ? "triggers" : "cannot_update";
  };
  const kinds = [...new Set(paths.map(classifyPath))];
  return kinds.map((kind) => ({ kind, paths: paths.filter((path) => classifyPath(path) === kind) }));
}

/**
 * Builds the reasons to show in the plan when a resource changes because its dependencies are updated or replaced.
 * Replaced dependencies are listed first.
 */
export function dependencyReasons(dependencies: readonly DependencyChange[]): readonly Reason[] {
  const addressesWithAction = (action: DependencyChange["action"]) =>
    dependencies.filter((one) => one.action === action).map(({ address }) => address);
  const kinds = {
    dependency_replaced: addressesWithAction("replace"),
    dependency_updated: addressesWithAction("update"),
  } as const;
  return (["dependency_replaced", "dependency_updated"] as const)
    .filter((kind) => kinds[kind].length > 0)
    .map((kind) => ({ kind, dependencies: kinds[kind] }));
}

/**
 * Returns the reasons for an update, with separate entries for edits, triggers, unknown inputs and drift.
 *
 * @param unsettled whether an earlier update was interrupted
 */
export function updateReasons(
  { edits, indirectEdits: editedInside, revertedDrift: putBack }: ConfigEditsAndDrift,
  unsettled: boolean,
): readonly Reason[] {
  const triggers = edits.filter(({ path }) => getRootName(path) === "triggers");
  const others = edits.filter(({ path }) => getRootName(path) !== "triggers");
  const isUnknownEdit = ({ after }: PropertyChange) => after !== undefined && !isWhollyKnown(after);
  const reasons: Reason[] = [];
  const add = (kind: Reason["kind"], paths: readonly Path[]) => {
    if (paths.length > 0) reasons.push({ kind, paths });
  };
  const toPaths = (changes: readonly PropertyChange[]) => changes.map(({ path }) => path);
  add("config", [...toPaths(others.filter((edit) => !isUnknownEdit(edit))), ...editedInside]);
  add("triggers", toPaths(triggers));
  add("unknown_input", toPaths(others.filter(isUnknownEdit)));
  add("drift", toPaths(putBack));
  if (unsettled) reasons.push({ kind: "last_apply_failed" });
  return reasons;
}

/**
 * Marks the reasons for a change as caused by an import, so that the plan does not describe a newly imported resource's
 * differences as configuration edits.
 */
export const markAsImported = (reasons: readonly Reason[]): readonly Reason[] =>
  reasons.map((reason) =>
    reason.kind === "config" || reason.kind === "identity" ? { ...reason, imported: true } : reason,
  );
