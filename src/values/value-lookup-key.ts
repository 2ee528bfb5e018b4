/** @module Computes keys for looking up values by their content. */
import { hash } from "node:crypto";
import { BigFloat } from "./big-float.ts";
import { CompactEntries, isEntries, type Layout } from "./compact-entries.ts";
import { memoize } from "./memoize.ts";
import { isElements } from "./nested-values.ts";
import { Unknown, type Value } from "./value.ts";

/**
 * Returns a SHA-256 digest of a value for use as a compact map key. As in a JSON plan, lists, sets and tuples are not
 * distinguished from each other, and neither are maps and objects.
 */
export const valueKey = memoize((value: Value): string => hash("sha256", serialize(value), "base64"));

function serialize({ data }: Value): string {
  if (data === null || typeof data === "boolean") return String(data);
  if (typeof data === "string") return JSON.stringify(data);
  if (data instanceof Unknown) return "?";
  if (data instanceof BigFloat) return data.sign === 0 ? "0" : data.toString();
  if (isElements(data)) return `[${data.map(serialize).join()}]`;
  if (data instanceof CompactEntries) return serializeMembers(sortLayout(data.layout), data.slots);
  return isEntries(data) ? serializeMembers(sortNames([...data.keys()]), [...data.values()]) : "";
}

interface Member {
  /** The serialised name, with its separators. */
  readonly prefix: string;
  /** The position of the name before sorting. */
  readonly position: number;
}

const sortNames = (names: readonly string[]): readonly Member[] =>
  [...names.keys()]
    .sort((a, b) => (names[a]! < names[b]! ? -1 : 1))
    .map((position, i) => ({ prefix: `${i === 0 ? "" : ","}${JSON.stringify(names[position])}:`, position }));

const sortLayout = memoize(({ names }: Layout) => sortNames(names));

const serializeMembers = (members: readonly Member[], values: readonly Value[]): string =>
  `{${members.reduce((text, { prefix, position }) => text + prefix + serialize(values[position]!), "")}}`;
