/** @module Builds the structured reasons for an update or replacement. */

import { isWhollyKnown } from "../values/nested-values.ts";
import type { Path } from "../values/path.ts";
import type { BlockSchema } from "../values/schema/schema.ts";
import { getRootName, type ObjectComparison } from "./object-comparison.ts";
import type { DependencyChange, PropertyChange, Reason } from "./plan-decision.ts";

/** Groups the paths that force a replacement into `identity`, `triggers` and `cannot_update` reasons. */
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
 * Builds the plan reasons for dependencies that are updated or replaced. Replacements are listed first because they are
 * more significant.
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
  { edits, indirectEdits: editedInside, revertedDrift: putBack }: ObjectComparison,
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
 * Flags the plan reasons of a freshly imported instance, so that the plan attributes its differences to the import
 * instead of to configuration edits.
 */
export const markAsImported = (reasons: readonly Reason[]): readonly Reason[] =>
  reasons.map((reason) =>
    reason.kind === "config" || reason.kind === "identity" ? { ...reason, imported: true } : reason,
  );
