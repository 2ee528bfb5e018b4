/**
 * @module Builds the output of a database client, and extracts the SQL from operations, for the tests of the database kinds.
 */
import type { PlainObject } from "../../../values/plain-data.ts";
import type { ReadResult } from "../../framework/fact-query.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { Operation } from "../../framework/operation.ts";

/**
 * Parses the rows that a client would print for one object.
 *
 * @param common the rows of the query that runs once for each server
 * @param own the rows of the object's query
 */
export function readRows(
  kind: StepKind,
  object: PlainObject,
  common: readonly string[],
  own: readonly string[],
): ReadResult<unknown> {
  const output = [["server"], common, own].flatMap((rows) => [...rows, "conn3x-end"]).join("\n");
  return kind.read.query.parse(Buffer.from(`${output}\n`), [
    kind.read.query.subject(withDefaults(kind, object)),
  ])[0]!;
}

/** Returns the scripts of the operations with the shell's quoting of apostrophes undone, and the code of each refusal. */
export const sqlText = (operations: readonly Operation[]): string =>
  operations
    .map((operation) => {
      if (operation.do === "refuse") return `refused: ${operation.code}`;
      return operation.do === "script" ? operation.script.text.replaceAll("'\\''", "'") : operation.do;
    })
    .join("\n");

/** The common row of a PostgreSQL server on which the step logs in as `postgres`. */
export const postgresqlServer = [
  '{"self": "postgres", "roles": ["postgres", "shop"], "databases": ["postgres", "shop"]}',
];
