/**
 * @module Handles the special cases of sets. Marks apply to a whole set instead of its elements, and unknown elements
 * make its size unknown.
 */
import { marksDeep, unmarkDeep, withMarks } from "./marks.ts";
import { isElements, isWhollyKnown } from "./nested-values.ts";
import type { Type } from "./type.ts";
import { setValue, type Value } from "./value.ts";

/**
 * Checks whether a set's size is known only after apply. This happens if it contains unknown values, which may turn out
 * to be duplicates.
 */
export function isSetOfUnknownSize({ type, data }: Value): boolean {
  return type.kind === "set" && isElements(data) && data.length > 1 && !data.every(isWhollyKnown);
}

/**
 * Normalises a set by sorting its elements, removing duplicates and moving the elements' marks to the set. Other values
 * are returned unchanged.
 */
export function hoistMarks(value: Value): Value {
  if (value.type.kind !== "set" || !isElements(value.data)) return value;
  return withMarks(markedSet(value.type.element, value.data), value.marks ?? []);
}

/** Creates a set like `setValue`, but moves all marks from the elements to the set, as OpenTofu does. */
export function markedSet(element: Type, elements: readonly Value[]): Value {
  const marks = new Set(elements.flatMap((value) => [...marksDeep(value)]));
  if (marks.size === 0) return setValue(element, elements);
  return withMarks(
    setValue(
      element,
      elements.map((value) => unmarkDeep(value).value),
    ),
    marks,
  );
}
