/** @module Builds the arguments that the core passes to a kind, for use in the kinds' unit tests. */
import type { PlainObject } from "../../../values/plain-data.ts";
import type { ReadResult } from "../fact-query.ts";
import type { Kind } from "../kind.ts";
import type { Operation } from "../operation.ts";

/**
 * Returns an object of a kind with the given values, and null for all other attributes.
 *
 * @throws Error if a key of `values` is not an attribute or block of the kind
 */
export function testObject(
  { name, schema }: Pick<Kind, "name" | "schema">,
  values: PlainObject,
): PlainObject {
  const names = [...Object.keys(schema.attributes), ...Object.keys(schema.blocks)];
  const unknown = Object.keys(values).find((key) => !names.includes(key));
  if (unknown !== undefined) throw new Error(`The kind "${name}" has no setting "${unknown}".`);
  // A null id would mark the object as one that is being imported.
  return { ...Object.fromEntries(names.map((key) => [key, null])), id: "test", ...values };
}

/** Returns the result of a query that succeeded. */
export const present = <F>(facts: F): ReadResult<F> => ({ state: "present", facts });

/** Returns one string for each operation: its script, the path and content that it writes, or the code of its refusal. */
export const describeOperations = (operations: readonly Operation[]): readonly string[] =>
  operations.map((operation) => {
    if (operation.do === "script") return operation.script.text;
    if (operation.do === "put") return `put ${operation.path}: ${operation.content}`;
    return operation.do === "refuse" ? `refused: ${operation.code}` : operation.do;
  });
