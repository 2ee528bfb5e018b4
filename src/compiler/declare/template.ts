/** @module Converts a step's `template` block to an equivalent `file` block that calls `templatefile`. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type Attribute, type Block, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { templateStep } from "../../resources/index.ts";
import { checkSettings } from "../check/settings.ts";
import { isNullLiteral } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";

export function convertTemplateToFile(block: Block, report: DiagnosticCallback): Block {
  const body = checkSettings(
    block.body,
    templateStep.schema,
    { blockName: templateStep.name, block },
    report,
  );
  const own = ["source", "vars", "secret"].map((name) => findAttribute(body, name));
  // If `source` was missing, checkSettings has added a placeholder for it.
  const [source, vars, secret] = own;
  const build = buildAt(source!);
  const variables = vars === undefined || isNullLiteral(vars.expression) ? build.object({}) : vars.expression;
  const content = build.attribute(
    isSecret(secret, report) ? "secret_content" : "content",
    build.call("templatefile", source!.expression, variables),
  );
  const items = body.items
    .filter((item) => item !== vars && item !== secret)
    .map((item) => (item === source ? content : item));
  return { ...block, body: { ...body, items } };
}

function isSecret(attribute: Attribute | undefined, report: DiagnosticCallback): boolean {
  if (attribute === undefined) return false;
  const { expression } = attribute;
  if (expression.kind === "keyword") return expression.value === true;
  const detail =
    "This argument determines whether the rendered template is treated as secret content, so it cannot be an expression. Use true or false.";
  report(
    errorDiagnostic("literal-required", '"secret" must be a literal value', detail, { range: expression }),
  );
  return true;
}
