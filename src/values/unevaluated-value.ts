/**
 * @module Recognises the object that replaces an inventory value whose Jinja template cannot be evaluated while the
 * inventory is read: `{ conn3x_unevaluated = { template, file, line, error, reason, vaulted, seal } }`.
 */
import { isEntries } from "./compact-entries.ts";
import { memoize } from "./memoize.ts";
import { children, getPath } from "./nested-values.ts";
import { boolType, type Type } from "./type.ts";
import { setValue, type Value } from "./value.ts";

export const unevaluatedKey = "conn3x_unevaluated";

/**
 * The attribute `seal` of an unevaluated value. Decoding JSON, YAML or CSV never gives a set, and neither does a Jinja
 * expression, so data from a host cannot imitate it.
 */
export const seal: Value = setValue(boolType, []);

/** Checks whether a value contains, at any depth, an imitation of an unevaluated value, whose template must not run. */
export function containsForgery(value: Value): boolean {
  return isEntries(value.data) ? hasForgedEntry(value.data) : [...children(value)].some(containsForgery);
}

/** The result is cached, because every host's template can receive the same map of hosts. */
const hasForgedEntry = memoize((entries: ReadonlyMap<string, Value>): boolean => {
  const details = entries.get(unevaluatedKey);
  if (details === undefined) return [...entries.values()].some(containsForgery);
  const found = isEntries(details.data) ? details.data.get("seal") : undefined;
  return found?.type.kind !== "set" || found.data === null;
});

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

/**
 * Why a value is not evaluated: its inventory is not trusted, only Jinja can represent it, or its evaluation has failed.
 */
export type UnevaluatedReason = "untrusted" | "jinja_only" | "failed";

/** The details of an unevaluated inventory value for an error. The template is left out, because it may be secret. */
export interface UnevaluatedDetails {
  /** The location, the variable and the cause, without a final period. */
  readonly description: string;
  readonly reason: UnevaluatedReason;
}

/** Returns the details of an unevaluated inventory value. The description has the form `FILE:LINE: ERROR`. */
export function describeUnevaluated(value: Value): UnevaluatedDetails {
  const read = (attribute: string): string =>
    String(getPath(value, [{ attribute: unevaluatedKey }, { attribute }])?.data);
  const location = read("line") === "0" ? read("file") : `${read("file")}:${read("line")}`;
  return { description: `${location}: ${read("error")}`, reason: parseUnevaluatedReason(read("reason")) };
}

/** Converts the attribute `reason` of an unevaluated value. A configuration can build such an object with any string. */
export const parseUnevaluatedReason = (text: string | undefined): UnevaluatedReason =>
  text === "untrusted" || text === "jinja_only" ? text : "failed";
