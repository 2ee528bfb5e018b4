/**
 * @module Handles two special cases of HCL sets: a sensitive or ephemeral element marks the whole set, and unknown
 * elements make the set's size unknown.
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
 * Normalises a set by sorting its elements, removing duplicates and moving any sensitive or ephemeral marks from the
 * elements to the set itself. Other values are returned unchanged.
 */
export function hoistMarks(value: Value): Value {
  if (value.type.kind !== "set" || !isElements(value.data)) return value;
  return withMarks(markedSet(value.type.element, value.data), value.marks ?? []);
}

/** Creates a set. As in OpenTofu, sensitive and ephemeral marks are moved from the elements to the set itself. */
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
