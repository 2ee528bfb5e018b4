/** @module Reads `locals` and `output` blocks. */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import type { NamedExpression, OutputBlock } from "../../model.ts";
import { readBody } from "../body-reader.ts";
import { declareCondition, requireArgument } from "../conditions.ts";
import { checkNoLabels, readIdentifierLabel } from "../labels.ts";
import { readLiteralBoolean, readLiteralString } from "../literal-arguments.ts";
import { readDependencyAddresses } from "./resource.ts";

export function declareLocals(block: Block, report: DiagnosticCallback): readonly NamedExpression[] {
  checkNoLabels(block, report);
  const locals: NamedExpression[] = [];
  for (const item of block.body.items) {
    if (item.kind === "attribute") {
      locals.push({ name: item.name, expression: item.expression, range: item.nameRange });
    } else {
      report(
        errorDiagnostic(
          "unsupported-block",
          `Unexpected ${quoted(item.type)} block in locals`,
          `Local values are arguments, not blocks. Use ${item.type} = ….`,
          {
            range: item.header,
          },
        ),
      );
    }
  }
  return locals;
}

export const outputRules = {
  where: "an output",
  isOpenTofu: true,
  attributes: ["value", "description", "sensitive", "depends_on", "ephemeral", "deprecated"],
  blocks: ["precondition"],
};

export function declareOutput(block: Block, report: DiagnosticCallback): OutputBlock | undefined {
  const name = readIdentifierLabel(block, report);
  if (name === undefined) return undefined;
  const content = readBody(block.body, outputRules, report);
  const expression = requireArgument(content, "value", block, report);
  if (expression === undefined) return undefined;
  const preconditions = content.blocks.flatMap(
    (condition) => declareCondition(condition, "a precondition", report) ?? [],
  );
  const dependsOn = content.attributes.get("depends_on");
  return {
    ...(dependsOn === undefined ? {} : { dependsOn: readDependencyAddresses(dependsOn, report) }),
    ...(preconditions.length === 0 ? {} : { preconditions }),
    name,
    expression,
    description: readLiteralString(content.attributes.get("description"), report),
    sensitive: readLiteralBoolean(content.attributes.get("sensitive"), false, report),
    ephemeral: readLiteralBoolean(content.attributes.get("ephemeral"), false, report),
    range: block.header,
  };
}
