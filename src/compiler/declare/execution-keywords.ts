/** @module Reads the arguments that select a mode of execution with a keyword. */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";

/** The allowed values of the arguments that control the execution on several hosts. */
export const executionKeywords = {
  order: ["step", "host"],
  on_failure: ["host", "stop"],
  on_host_removed: ["destroy", "forget", "retire"],
  on_unreachable: ["fail", "skip"],
} as const;

/**
 * Reads a setting that must be one of a few literal strings. It cannot be an expression because it controls the
 * execution order.
 */
export function readKeyword<W extends string>(
  attribute: Attribute | undefined,
  words: readonly W[],
  report: DiagnosticCallback,
): W | undefined {
  if (attribute === undefined) return undefined;
  const text = literalString(attribute.expression);
  const word = words.find((one) => one === text);
  if (word === undefined) {
    report(
      errorDiagnostic(
        "invalid-keyword",
        `Invalid value for "${attribute.name}"`,
        `The value must be the literal string ${words.map((one) => `"${one}"`).join(" or ")}.`,
        { range: attribute.expression },
      ),
    );
  }
  return word;
}
