/**
 * @module Recognises the object that replaces an inventory value whose Jinja template cannot be evaluated while the
 * inventory is read: `{ conn3x_unevaluated = { template, file, line, error } }`.
 */
import { memoize } from "./memoize.ts";
import { children, getPath } from "./nested-values.ts";
import type { Type } from "./type.ts";
import type { Value } from "./value.ts";

export const unevaluatedKey = "conn3x_unevaluated";

/** Checks whether a value itself is an unevaluated inventory value. */
export const isUnevaluated = ({ type }: Value): boolean =>
  type.kind === "object" && Object.hasOwn(type.attributes, unevaluatedKey);

/** Returns the first unevaluated inventory value at any depth. */
export function findUnevaluated(value: Value): Value | undefined {
  if (isUnevaluated(value)) return value;
  if (!mayContainUnevaluated(value.type)) return undefined;
  for (const child of children(value)) {
    const found = findUnevaluated(child);
    if (found !== undefined) return found;
  }
  return undefined;
}

const mayContainUnevaluated = (type: Type): boolean =>
  "element" in type
    ? mayContainUnevaluated(type.element)
    : (type.kind === "object" || type.kind === "tuple") && hasUnevaluatedPart(type);

const hasUnevaluatedPart = memoize((type: Extract<Type, { kind: "object" | "tuple" }>): boolean =>
  type.kind === "tuple"
    ? type.elements.some(mayContainUnevaluated)
    : Object.hasOwn(type.attributes, unevaluatedKey) ||
      Object.values(type.attributes).some(mayContainUnevaluated),
);

/** Returns `FILE:LINE: ERROR` for an unevaluated inventory value. The template is left out, because it may be secret. */
export function describeUnevaluated(value: Value): string {
  const read = (attribute: string): string =>
    String(getPath(value, [{ attribute: unevaluatedKey }, { attribute }])?.data);
  return `${read("file")}:${read("line")}: ${read("error")}`;
}
