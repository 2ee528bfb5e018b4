/**
 * @module Checks that the final plan, which is computed during the apply, is consistent with the original plan (rule A2).
 * Values that were already known must not change.
 */

import { isEntries } from "../values/compact-entries.ts";
import { isElements, isWhollyKnown } from "../values/nested-values.ts";
import type { Path, PathStep } from "../values/path.ts";
import { isUnknown, type Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";

/**
 * Returns the first path at which `final` contradicts a known value in `planned`, or undefined if the values are
 * consistent.
 */
export function findContradiction(planned: Value, final: Value, path: Path = []): Path | undefined {
  if (planned === final || isUnknown(planned) || valuesEqual(planned, final)) return undefined;
  if (isElements(planned.data)) {
    // The order of a set may change once an unknown element is known.
    if (planned.type.kind === "set") return isWhollyKnown(planned) ? path : undefined;
    return isElements(final.data) && final.data.length === planned.data.length
      ? findElementContradiction(planned.data.entries(), final.data, path)
      : path;
  }
  if (!isEntries(planned.data)) return path;
  if (!isEntries(final.data) || final.data.size !== planned.data.size) return path;
  const isObject = planned.type.kind === "object";
  for (const [name, value] of planned.data) {
    const step: PathStep = isObject ? { attribute: name } : { key: name };
    const other = final.data.get(name);
    const found = other === undefined ? [...path, step] : findContradiction(value, other, [...path, step]);
    if (found !== undefined) return found;
  }
  return undefined;
}

function findElementContradiction(
  planned: Iterable<[number, Value]>,
  final: readonly Value[],
  path: Path,
): Path | undefined {
  for (const [index, value] of planned) {
    const found = findContradiction(value, final[index]!, [...path, { index }]);
    if (found !== undefined) return found;
  }
  return undefined;
}
