/** @module Reads `variable` blocks. */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Block, Expression } from "../../../lang/hcl/syntax-tree.ts";
import { literalString } from "../../hosts/literal-expressions.ts";
import { visitExpression } from "../../lower/rewrite-expression.ts";
import type { CustomCondition, VariableBlock } from "../../model.ts";
import { readBody } from "../body-reader.ts";
import { declareCondition } from "../conditions.ts";
import { readIdentifierLabel } from "../labels.ts";
import { readLiteralBoolean, readLiteralString } from "../literal-arguments.ts";

export const variableRules = {
  where: "a variable",
  isOpenTofu: true,
  attributes: ["type", "default", "description", "sensitive", "nullable", "ephemeral", "deprecated"],
  blocks: ["validation"],
};

export function declareVariable(block: Block, report: DiagnosticCallback): VariableBlock | undefined {
  const name = readIdentifierLabel(block, report);
  if (name === undefined) return undefined;
  const { attributes, blocks } = readBody(block.body, variableRules, report);
  if (reservedVariableNames.includes(name)) report(reservedNameError(name, block.labels[0]!));
  const defaultValue = attributes.get("default")?.expression;
  if (defaultValue !== undefined) checkDefault(defaultValue, report);
  return {
    name,
    type: attributes.get("type")?.expression,
    default: defaultValue,
    description: readLiteralString(attributes.get("description"), report),
    // After a syntax error, treat the variable as sensitive in case the unparsed line was `sensitive = true`.
    sensitive:
      block.body.gaps !== undefined || readLiteralBoolean(attributes.get("sensitive"), false, report, true),
    ephemeral: readLiteralBoolean(attributes.get("ephemeral"), false, report),
    nullable: readLiteralBoolean(attributes.get("nullable"), true, report),
    validations: blocks.flatMap((validation) => declareValidation(validation, name, report) ?? []),
    range: block.header,
  };
}

function declareValidation(
  block: Block,
  variable: string,
  report: DiagnosticCallback,
): CustomCondition | undefined {
  const declared = declareCondition(block, "a validation block", report);
  if (declared !== undefined && !refersTo(variable, declared.condition)) {
    report(
      errorDiagnostic(
        "validation-without-variable",
        "Invalid variable validation condition",
        `The condition must refer to var.${variable} so that it tests the value of the variable.`,
        { range: declared.condition },
      ),
    );
  }
  return declared;
}

function refersTo(variable: string, condition: Expression): boolean {
  let found = false;
  visitExpression(condition, (node) => {
    found ||= node.kind === "attributeAccess" && node.name === variable && isRoot(node.object, "var");
    found ||= node.kind === "index" && literalString(node.key) === variable && isRoot(node.collection, "var");
  });
  return found;
}

const isRoot = (expression: Expression, name: string): boolean =>
  expression.kind === "variable" && expression.name === name;

/** The variable names that are reserved because they have a special meaning in a `module` block. */
export const reservedVariableNames: readonly string[] = [
  "source",
  "version",
  "providers",
  "count",
  "for_each",
  "lifecycle",
  "depends_on",
  "locals",
];

const reservedNameError = (name: string, range: SourceRange) =>
  errorDiagnostic(
    "reserved-variable-name",
    `Reserved variable name "${name}"`,
    "This name has a special meaning in module blocks. Rename the variable.",
    { range },
  );

/** Reports references and function calls in a variable's default value, which must be a constant. */
function checkDefault(written: Expression, report: DiagnosticCallback): void {
  const fail = (code: string, summary: string, range: SourceRange): void =>
    report(
      errorDiagnostic(
        code,
        summary,
        "The default value of a variable must be a constant. To compute a value, use a locals { … } block.",
        { range },
      ),
    );
  visitExpression(written, (node, bound) => {
    if (node.kind === "variable" && !bound.has(node.name))
      fail("reference-in-constant", "References are not allowed in a default value", node);
    else if (node.kind === "call")
      fail("function-call-in-constant", "Function calls are not allowed in a default value", node.nameRange);
  });
}
