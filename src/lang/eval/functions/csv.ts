/** @module Parses comma-separated values (RFC 4180) as strictly as Go's `encoding/csv` does. */
import { type FunctionError, functionError } from "../function-definition.ts";

/**
 * Parses CSV into records and skips empty lines. Returns an error if a quote is misplaced or the records differ in
 * their number of fields.
 */
export function parseCsv(text: string): readonly (readonly string[])[] | FunctionError {
  // A carriage return is part of a field, except at the end of a line.
  const source = text.replace(/\r(?=\n|$)/g, "");
  const records: string[][] = [];
  const field = /(?:"((?:[^"]|"")*)"|([^",\n]*))(,|\n|$)/y;
  let record: string[] = [];
  let line = 1;
  for (let at = 0; at < source.length;) {
    if (record.length === 0 && source[at] === "\n") {
      at++;
      line++;
      continue;
    }
    field.lastIndex = at;
    const match = field.exec(source);
    if (match === null)
      return functionError(`CSV parse error on line ${line}: bare or extraneous " in a field`);
    const [found, quoted, plain = "", end = ""] = match;
    record.push(quoted === undefined ? plain : quoted.replaceAll('""', '"'));
    at += found.length;
    const last = end !== "," || at === source.length;
    if (end === "," && at === source.length) record.push("");
    if (!last) continue;
    if (records[0] !== undefined && records[0].length !== record.length) {
      return functionError(`CSV parse error on line ${line}: wrong number of fields`);
    }
    line += found.split("\n").length - 1;
    records.push(record);
    record = [];
  }
  return records;
}
