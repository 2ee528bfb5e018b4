/**
 * @module Rejects settings that contain an inventory variable whose Jinja template is not evaluated. The embedded engine
 * reports most uses earlier, but OpenTofu passes the object through functions such as `jsonencode`.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { unevaluatedVariableError } from "../../diagnostics/unevaluated-variable.ts";
import { children } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import { describeUnevaluated, isUnevaluated, unevaluatedKey } from "../../values/unevaluated-value.ts";
import type { Value } from "../../values/value.ts";

/** Matches the start of the object in the output of `jsonencode` and `yamlencode`, which sort its attributes. */
const encoded =
  /"conn3x_unevaluated":\{?\s*"error": ?"((?:[^"\\]|\\.){0,2000})",?\s*"file": ?"((?:[^"\\]|\\.){0,2000})",?\s*"line": ?(\d+)/s;

function describeFirst(value: Value): string | undefined {
  const { data } = value;
  if (typeof data === "string") {
    if (!data.includes(unevaluatedKey)) return undefined;
    const [, error, file, line] = encoded.exec(data) ?? [];
    return error && `${file}:${line}: ${error.replace(/\\?\n\s*\\?/g, " ").replaceAll('\\"', '"')}`;
  }
  if (isUnevaluated(value)) return describeUnevaluated(value);
  for (const child of children(value)) {
    const description = describeFirst(child);
    if (description !== undefined) return description;
  }
  return undefined;
}

/** Returns an error if a setting contains an unevaluated inventory variable, as an object or in encoded form. */
export function findUnevaluatedError(value: Value, attribute: Path): Diagnostic | undefined {
  const description = describeFirst(value);
  return description === undefined ? undefined : unevaluatedVariableError(description, { attribute });
}
