/**
 * @module Finds the deleted steps that cause a handler to run, so that the plan can name them. They are no longer in
 * the configuration, so the lookup uses the prior state, where the handler's `triggers` contain the `revision`
 * attribute of each notifying step.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { listTriggers } from "../../../revision/handlers/triggers.ts";
import { isSkipped } from "../../../revision/skipped-instances.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isNull, type Value } from "../../../values/value.ts";

/**
 * Creates a lookup function that returns the addresses of the deleted steps that used to trigger a given resource, such
 * as a handler.
 */
export function createRemovedTriggerFinder(
  changes: readonly PlannedChange[],
): (change: PlannedChange) => readonly string[] {
  const changing = changes.filter(({ decision }) => decision.action !== "none");
  const removed = new Map(
    changing.flatMap(({ before, after, address }): [unknown, string][] => {
      const revision = getStringAttribute(before, "revision");
      return revision !== undefined && isRemovedOrSkipped(after) ? [[revision, address]] : [];
    }),
  );
  return ({ before }) =>
    removed.size === 0 ? [] : listTriggers(before).flatMap((revision) => removed.get(revision) ?? []);
}

const isRemovedOrSkipped = (after: Value): boolean => isNull(after) || isSkipped(after);

function getStringAttribute(object: Value, name: string): string | undefined {
  const data = isNull(object) ? undefined : getPath(object, at(name))?.data;
  return typeof data === "string" ? data : undefined;
}
