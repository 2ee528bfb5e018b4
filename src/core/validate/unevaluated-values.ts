/**
 * @module Rejects settings that contain an inventory variable whose Jinja template is not evaluated. The embedded engine
 * reports most uses earlier, but OpenTofu passes the object through functions such as `jsonencode`.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { unevaluatedVariableError } from "../../diagnostics/unevaluated-variable.ts";
import { children } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import {
  describeUnevaluated,
  isUnevaluated,
  parseUnevaluatedReason,
  type UnevaluatedDetails,
  unevaluatedKey,
} from "../../values/unevaluated-value.ts";
import type { Value } from "../../values/value.ts";

/** Matches the start of the object in the output of `jsonencode` and `yamlencode`, which sort its attributes. */
const encoded =
  /"conn3x_unevaluated":\{?\s*"error": ?"((?:[^"\\]|\\.){0,2000})",?\s*"file": ?"((?:[^"\\]|\\.){0,2000})",?\s*"line": ?(\d+)(?:,?\s*"reason": ?"(\w+)")?/s;

function describeEncoded(text: string): UnevaluatedDetails | undefined {
  if (!text.includes(unevaluatedKey)) return undefined;
  const [, escaped, file, line, reason] = encoded.exec(text) ?? [];
  if (escaped === undefined) return undefined;
  const error = escaped.replace(/\\?\n\s*\\?/g, " ").replaceAll('\\"', '"');
  return { description: `${file}:${line}: ${error}`, reason: parseUnevaluatedReason(reason) };
}

function describeFirst(value: Value): UnevaluatedDetails | undefined {
  if (typeof value.data === "string") return describeEncoded(value.data);
  if (isUnevaluated(value)) return describeUnevaluated(value);
  for (const child of children(value)) {
    const details = describeFirst(child);
    if (details !== undefined) return details;
  }
  return undefined;
}

/** Returns an error if a setting contains an unevaluated inventory variable, as an object or in encoded form. */
export function findUnevaluatedError(value: Value, attribute: Path): Diagnostic | undefined {
  const details = describeFirst(value);
  return details === undefined ? undefined : unevaluatedVariableError(details, { attribute });
}
