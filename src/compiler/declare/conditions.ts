/**
 * @module Blocks that have a condition: `validation`, `assert`, `precondition`, `postcondition`.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { findReferences } from "../../lang/eval/references.ts";
import type { Block, Expression } from "../../lang/hcl/tree.ts";
import type { Condition } from "../model.ts";
import { type BodyContent, readBody } from "./body-reader.ts";
import { checkNoLabels } from "./labels.ts";

/** A block with a condition and the message for when it fails. */
export function declareCondition(block: Block, where: string, report: Report): Condition | undefined {
  checkNoLabels(block, report);
  const content = readBody(
    block.body,
    { where, attributes: ["condition", "error_message"], blocks: [] },
    report,
  );
  const condition = requireArgument(content, "condition", block, report);
  const message = requireArgument(content, "error_message", block, report);
  // A validation must be about its own variable, which is reported elsewhere.
  const isConstant = condition !== undefined && findReferences(condition).length === 0;
  if (isConstant && block.type !== "validation") report(constantConditionError(condition));
  return condition === undefined || message === undefined
    ? undefined
    : { condition, message, range: block.header };
}

/** What is the same whatever is configured and found checks nothing: OpenTofu takes it for a mistake. */
const constantConditionError = (range: SourceRange) =>
  errorDiagnostic(
    "condition-without-reference",
    "Invalid constant condition",
    "The condition must refer to at least one object, such as a variable, an attribute or a host. Otherwise its result would never change.",
    { range },
  );

/** Reports an argument that is not there. */
export function requireArgument(
  content: BodyContent,
  name: string,
  block: Block,
  report: Report,
): Expression | undefined {
  const found = content.attributes.get(name)?.expression;
  if (found === undefined) {
    report(
      errorDiagnostic(
        "missing-argument",
        `Missing required argument "${name}" in "${block.type}"`,
        `Add ${name} = … to the block.`,
        {
          range: block.header,
        },
      ),
    );
  }
  return found;
}

const lifecycleArguments = [
  "create_before_destroy",
  "prevent_destroy",
  "ignore_changes",
  "replace_triggered_by",
];
const lifecycleBlocks = ["precondition", "postcondition"];

/** Reports unknown arguments and blocks in a `lifecycle` block, and checks its conditions. OpenTofu defines their meaning. */
export function checkLifecycle(block: Block, report: Report): void {
  const content = readBody(
    block.body,
    { where: "a lifecycle block", attributes: lifecycleArguments, blocks: lifecycleBlocks },
    report,
  );
  for (const condition of content.blocks) declareCondition(condition, `a ${condition.type}`, report);
}
