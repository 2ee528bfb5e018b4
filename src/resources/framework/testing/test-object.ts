/**
 * @module Builds the arguments with which the core calls a kind, for the unit tests beside the kinds.
 */
import type { PlainObject } from "../../../values/plain.ts";
import type { Kind } from "../kind.ts";
import type { Operation } from "../operation.ts";
import type { Found } from "../reading.ts";

/**
 * Returns an object of a kind in which every other attribute is null.
 *
 * @throws Error if the kind has no attribute or block of one of the names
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
export const present = <F>(facts: F): Found<F> => ({ state: "present", facts });

/** Returns one string for each operation: its script, the path and content that it writes, or the code of its refusal. */
export const commandsIn = (operations: readonly Operation[]): readonly string[] =>
  operations.map((operation) => {
    if (operation.do === "script") return operation.script.text;
    if (operation.do === "put") return `put ${operation.path}: ${operation.content}`;
    return operation.do === "refuse" ? `refused: ${operation.code}` : operation.do;
  });
