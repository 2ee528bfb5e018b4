/** @module Converts the arguments of a template to plain data without their secrets. */
import { isEntries } from "../../../values/compact-entries.ts";
import { memoize, minMemoizedEntries } from "../../../values/memoize.ts";
import { isElements } from "../../../values/nested-values.ts";
import { type Plain, type PlainObject, plainEntries, toPlain } from "../../../values/plain-data.ts";
import type { Value } from "../../../values/value.ts";

/** Stands for a sensitive value. It is recognised by its identity. */
export const withheldSecret: PlainObject = Object.freeze({});

/** Returns a value as plain data in which each marked part is {@link withheldSecret}. */
export function withholdSecrets(value: Value): Plain {
  const { data, marks } = value;
  if (marks?.size) return withheldSecret;
  if (isElements(data)) return data.map(withholdSecrets);
  if (!isEntries(data)) return toPlain(value);
  return data.size >= minMemoizedEntries ? convertLargeMap(data) : plainEntries(data, withholdSecrets);
}

/** The template of every host can receive the same map of all hosts. */
const convertLargeMap = memoize((data: ReadonlyMap<string, Value>) => plainEntries(data, withholdSecrets));
