/** @module Computes keys for looking up values by their content. */
import { createHash } from "node:crypto";
import { BigFloat } from "./big-float.ts";
import { isEntries } from "./compact-entries.ts";
import { memoize } from "./memoize.ts";
import { isElements } from "./nested-values.ts";
import { Unknown, type Value } from "./value.ts";

/**
 * Returns a SHA-256 digest of a value for use as a compact map key. As in a JSON plan, lists, sets and tuples are not
 * distinguished from each other, and neither are maps and objects.
 */
export const valueKey = memoize((value: Value): string =>
  createHash("sha256").update(serialize(value)).digest("base64"),
);

function serialize({ data }: Value): string {
  if (data === null || typeof data === "boolean") return String(data);
  if (typeof data === "string") return JSON.stringify(data);
  if (data instanceof Unknown) return "?";
  if (data instanceof BigFloat) return data.sign === 0 ? "0" : data.toString();
  if (isElements(data)) return `[${data.map(serialize).join()}]`;
  if (!isEntries(data)) return "";
  const names = Array.from(data.keys()).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${serialize(data.get(name)!)}`).join()}}`;
}
