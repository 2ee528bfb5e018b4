/**
 * @module Reads `tags`: the names by which `-tags` and `-skip-tags` choose steps.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import type { Attribute, Expression } from "../../lang/hcl/tree.ts";
import { isBroken } from "../../lang/hcl/tree.ts";
import { literalString } from "../hosts/literal.ts";

/** The tags of a step or module, each once; none without the argument. Wrong ones are reported and left out. */
export function declareTags(attribute: Attribute | undefined, report: Report): readonly string[] {
  if (attribute === undefined || isBroken(attribute.expression)) return [];
  const fail = (code: string, summary: string, detail: string, range: Expression): readonly string[] => {
    report(errorDiagnostic(code, summary, detail, { range }));
    return [];
  };
  const notLiteral = (range: Expression) =>
    fail(
      "literal-required",
      '"tags" must be written out',
      'Steps are chosen before anything is evaluated. Write a list of texts without ${…}: tags = ["app", "config"].',
      range,
    );
  const { expression } = attribute;
  if (expression.kind !== "tuple") return notLiteral(expression);
  const tags = expression.items.flatMap((item) => {
    const tag = literalString(item);
    if (tag === undefined) return notLiteral(item);
    const problem = tagProblem(tag);
    return problem === undefined
      ? [tag]
      : fail("invalid-tag", `${quoted(tag)} cannot be a tag`, problem, item);
  });
  return [...new Set(tags)];
}

function tagProblem(tag: string): string | undefined {
  // Ansible skips what has this tag: a step that was taken over from there must not begin to run.
  if (tag === "never")
    return "A run without -tags takes every step, whatever its tags. For a step that runs on request only, write when = var.NAME.";
  return /^[\p{L}\p{N}_.:-]+$/u.test(tag)
    ? undefined
    : 'A tag has letters, digits, dots, colons, underscores and dashes. Several tags are several texts: tags = ["app", "config"].';
}
