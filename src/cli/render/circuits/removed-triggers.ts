/**
 * @module Finds the deleted steps that cause a handler to run, so that the plan can name them. These steps are no
 * longer in the configuration, so their `revision` values are matched against the handler's `triggers` in the prior
 * state.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { getPath, isElements, isEntries } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isNull, type Value } from "../../../values/value.ts";

/**
 * Creates a lookup function that returns the addresses of the deleted steps that used to trigger a given resource, such
 * as a handler.
 */
export function createRemovedTriggerFinder(
  changes: readonly PlannedChange[],
): (change: PlannedChange) => readonly string[] {
  const removed = new Map(
    changes.flatMap(({ before, after, address }): [unknown, string][] => {
      const revision = getStringAttribute(before, "revision");
      return revision !== undefined && isRemovedOrSkipped(after) ? [[revision, address]] : [];
    }),
  );
  return ({ before }) => {
    if (removed.size === 0) return [];
    const triggers = isNull(before) ? undefined : getPath(before, at("triggers"));
    return triggers === undefined
      ? []
      : collectLeafValues(triggers).flatMap((revision) => removed.get(revision) ?? []);
  };
}

/** Flattens a `triggers` value into its revisions. Modules and steps with `for_each` contribute nested collections. */
const collectLeafValues = ({ data }: Value): readonly unknown[] =>
  isElements(data) || isEntries(data) ? [...data.values()].flatMap(collectLeafValues) : [data];

const isRemovedOrSkipped = (after: Value): boolean =>
  isNull(after) || getPath(after, at("skipped"))?.data === true;

function getStringAttribute(object: Value, name: string): string | undefined {
  const data = isNull(object) ? undefined : getPath(object, at(name))?.data;
  return typeof data === "string" ? data : undefined;
}
