/**
 * @module Reads `dynamic` blocks, which generate one block for each element of a collection.
 *
 * Source: OpenTofu's documentation, "dynamic Blocks".
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { readIteratorName } from "../lower/expressions.ts";
import { readBody } from "./body-reader.ts";
import { checkNoLabels } from "./labels.ts";

export interface DynamicBlock {
  /** The type of the generated blocks. */
  readonly type: string;
  readonly forEach: Expression;
  /** The name of the iterator variable, through which the `content` block accesses the current `key` and `value`. */
  readonly iterator: string;
  readonly content: Block;
}

/** Returns the type of a block, or the type of the generated blocks if it is a `dynamic` block. */
export const getEffectiveBlockType = ({ type, labels }: Block): string =>
  type === "dynamic" ? (labels[0]?.value ?? "") : type;

const rules = { where: "a dynamic block", attributes: ["for_each", "iterator"], blocks: ["content"] };

/** Reads a `dynamic` block. Returns undefined after reporting an error. */
export function readDynamicBlock(block: Block, report: DiagnosticCallback): DynamicBlock | undefined {
  let isValid = true;
  const fail: DiagnosticCallback = (problem) => {
    isValid = false;
    report(problem);
  };
  const [label, extra] = block.labels;
  if (label === undefined || extra !== undefined) {
    const detail =
      "A dynamic block must have exactly one label, which is the type of the blocks to generate.";
    fail(
      errorDiagnostic("invalid-block-labels", "Invalid dynamic block labels", detail, {
        range: extra ?? block.header,
      }),
    );
  }
  const { attributes, blocks } = readBody(block.body, rules, fail);
  const forEach = attributes.get("for_each")?.expression;
  const [content, second] = blocks;
  if (forEach === undefined) {
    const detail = "Add for_each = [ … ] to the block. One block is generated for each element.";
    fail(
      errorDiagnostic("missing-argument", 'Missing required argument "for_each" in "dynamic"', detail, {
        range: block.header,
      }),
    );
  }
  if (content === undefined || second !== undefined) {
    const detail = "Define the body of the generated blocks in a single content { … } block.";
    fail(
      errorDiagnostic(
        "invalid-dynamic-content",
        'A "dynamic" block requires exactly one "content" block',
        detail,
        {
          range: (second ?? block).header,
        },
      ),
    );
  }
  for (const one of blocks) checkNoLabels(one, fail);
  const iteratorExpression = attributes.get("iterator")?.expression;
  const iterator = iteratorExpression === undefined ? label?.value : readIteratorName(iteratorExpression);
  if (iteratorExpression !== undefined && iterator === undefined) {
    const detail =
      "The iterator must be a single unquoted name for the current element, such as iterator = hop.";
    fail(
      errorDiagnostic("invalid-dynamic-iterator", "Invalid dynamic block iterator", detail, {
        range: iteratorExpression,
      }),
    );
  }
  return isValid
    ? { type: label!.value, forEach: forEach!, iterator: iterator!, content: content! }
    : undefined;
}
