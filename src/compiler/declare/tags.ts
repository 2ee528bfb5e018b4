/** @module Reads `tags`, which the `-tags` and `-skip-tags` options use to select steps. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { isInvalidExpression } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";

/** Returns the distinct tags of a step or module. Invalid tags are reported and omitted. */
export function declareTags(attribute: Attribute | undefined, report: DiagnosticCallback): readonly string[] {
  if (attribute === undefined || isInvalidExpression(attribute.expression)) return [];
  const fail = (code: string, summary: string, detail: string, range: Expression): readonly string[] => {
    report(errorDiagnostic(code, summary, detail, { range }));
    return [];
  };
  const notLiteral = (range: Expression) =>
    fail(
      "literal-required",
      '"tags" must be a literal value',
      'Steps are selected before any expression is evaluated. Use a list of strings without ${…}, such as tags = ["app", "config"].',
      range,
    );
  const { expression } = attribute;
  if (expression.kind !== "tuple") return notLiteral(expression);
  const tags = expression.items.flatMap((item) => {
    const tag = literalString(item);
    if (tag === undefined) return notLiteral(item);
    const problem = validateTag(tag);
    return problem === undefined ? [tag] : fail("invalid-tag", `Invalid tag ${quoted(tag)}`, problem, item);
  });
  return [...new Set(tags)];
}

function validateTag(tag: string): string | undefined {
  // Ansible skips tasks that are tagged "never", but Conn3x does not. Reject the tag so that a step ported from Ansible
  // does not run unexpectedly.
  if (tag === "never")
    return "Unlike Ansible, Conn3x runs every step unless you pass -tags, so this tag would not skip the step. To run a step only on request, use when = var.NAME.";
  return /^[\p{L}\p{N}_.:-]+$/u.test(tag)
    ? undefined
    : 'A tag may contain only letters, digits, dots, colons, underscores and dashes. Use a separate string for each tag: tags = ["app", "config"].';
}
