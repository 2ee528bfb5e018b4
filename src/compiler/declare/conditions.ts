/** @module Reads the blocks that contain a condition: `validation`, `assert`, `precondition` and `postcondition`. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { findReferences } from "../../lang/eval/references.ts";
import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CustomCondition } from "../model.ts";
import { type BlockBodyContent, readBody } from "./body-reader.ts";
import { checkNoLabels } from "./labels.ts";

/** Reads the `condition` and `error_message` arguments of a block. Returns undefined if either is missing. */
export function declareCondition(
  block: Block,
  where: string,
  report: DiagnosticCallback,
): CustomCondition | undefined {
  checkNoLabels(block, report);
  const content = readBody(
    block.body,
    { where, isOpenTofu: true, attributes: conditionArguments, blocks: [] },
    report,
  );
  const condition = requireArgument(content, "condition", block, report);
  const message = requireArgument(content, "error_message", block, report);
  // `validation` blocks are exempt here because a stricter check applies to them: the condition must refer to the
  // variable being validated.
  const isConstant = condition !== undefined && findReferences(condition).length === 0;
  if (isConstant && block.type !== "validation") report(constantConditionError(condition));
  return condition === undefined || message === undefined
    ? undefined
    : { condition, message, range: block.header };
}

/** Creates the error for a condition without references. Its result can never change, so OpenTofu rejects it too. */
const constantConditionError = (range: SourceRange) =>
  errorDiagnostic(
    "condition-without-reference",
    "Invalid constant condition",
    "The condition must refer to at least one object, such as a variable, an attribute or a host. Otherwise its result would never change.",
    { range },
  );

/** Returns the expression of a required argument. Reports an error and returns undefined if the argument is missing. */
export function requireArgument(
  content: BlockBodyContent,
  name: string,
  block: Block,
  report: DiagnosticCallback,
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

export const conditionArguments = ["condition", "error_message"];
export const lifecycleArguments = [
  "create_before_destroy",
  "prevent_destroy",
  "destroy",
  "enabled",
  "ignore_changes",
  "replace_triggered_by",
];
export const lifecycleBlocks = ["precondition", "postcondition"];

/**
 * Validates a `lifecycle` block. Reports unknown arguments, unknown nested blocks, and malformed preconditions and
 * postconditions.
 *
 * @param repetition the source of the instances, if there can be several. It conflicts with `enabled`.
 */
export function checkLifecycle(
  block: Block,
  repetition: "hosts" | "count" | "for_each" | undefined,
  report: DiagnosticCallback,
): void {
  const content = readBody(
    block.body,
    { where: "a lifecycle block", isOpenTofu: true, attributes: lifecycleArguments, blocks: lifecycleBlocks },
    report,
  );
  for (const condition of content.blocks) declareCondition(condition, `a ${condition.type}`, report);
  const range = content.attributes.get("enabled")?.nameRange;
  if (range === undefined || repetition === undefined) return;
  const detail =
    repetition === "hosts"
      ? 'A step has one instance for each host, but "enabled" requires a single instance. Set "when" in the step instead.'
      : `The "enabled" argument requires a single instance. Move the condition into "${repetition}".`;
  report(
    errorDiagnostic("conflicting-settings", `Invalid combination of "enabled" and "${repetition}"`, detail, {
      range,
    }),
  );
}
