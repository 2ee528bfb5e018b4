/** @module Finds the paths at which two values differ (rule X3). */

import { isEntries } from "../values/compact-entries.ts";
import { isElements } from "../values/nested-values.ts";
import type { Path } from "../values/path.ts";
import { typeEquals } from "../values/type.ts";
import type { Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import type { PropertyChange } from "./plan-decision.ts";

/**
 * Returns a change for every innermost path at which two values differ. Lists and tuples are compared by position, maps
 * and objects by key, and all other values as a whole. An added or removed element is reported as a single change.
 *
 * @param before the old value, or undefined if it is absent
 * @returns the changes in the order of `before`, followed by the additions
 */
export function findDifferences(
  before: Value | undefined,
  after: Value | undefined,
  path: Path = [],
): readonly PropertyChange[] {
  if (before === undefined || after === undefined) {
    return before === after ? [] : [{ path, before, after }];
  }
  if (valuesEqual(before, after)) return [];
  return findNestedDifferences(before, after, path) ?? [{ path, before, after }];
}

/** Compares two collections element by element. Returns undefined if the values can only be compared as a whole. */
function findNestedDifferences(
  before: Value,
  after: Value,
  path: Path,
): readonly PropertyChange[] | undefined {
  if (before.type.kind !== after.type.kind || before.type.kind === "set") return undefined;
  if (isEntries(before.data) && isEntries(after.data)) {
    const byAttribute = before.type.kind === "object";
    const old = before.data;
    const now = after.data;
    const names = [...old.keys(), ...[...now.keys()].filter((name) => !old.has(name))];
    return names.flatMap((name) =>
      findDifferences(old.get(name), now.get(name), [
        ...path,
        byAttribute ? { attribute: name } : { key: name },
      ]),
    );
  }
  if (isElements(before.data) && isElements(after.data)) {
    if (before.type.kind === "list" && !typeEquals(before.type, after.type)) return undefined;
    const old = before.data;
    const now = after.data;
    const length = Math.max(old.length, now.length);
    return Array.from({ length }, (_, index) =>
      findDifferences(old[index], now[index], [...path, { index }]),
    ).flat();
  }
  return undefined;
}
