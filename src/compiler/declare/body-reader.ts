/** @module Extracts the allowed arguments and nested blocks from a block body, and reports all other items. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, unsupportedFeatureError } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Attribute, Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { isNullLiteral } from "../hosts/literal-expressions.ts";
import { checkUnknownFeature } from "../source/unknown-features.ts";
import { checkNoLabels } from "./labels.ts";

/** The arguments and nested blocks that a block body may contain. */
export interface BlockBodySchema {
  /** The description of the block in messages, such as `a step`. */
  readonly where: string;
  readonly attributes: readonly string[];
  readonly blocks: readonly string[];
  /** The arguments for which a literal `null` is the same as omitting the argument, as in OpenTofu. */
  readonly nullable?: readonly string[];
  /** Argument and block names that are reserved for a future version. Using them is an error. */
  readonly later?: readonly string[];
  /** Whether blocks of unlisted types are returned to the caller instead of being reported. */
  readonly otherBlocks?: boolean;
  /** Whether OpenTofu defines the block, so that an unknown name may be a feature of an external engine. */
  readonly isOpenTofu?: boolean;
  /** Returns specific advice for a name that is not allowed, or undefined to use the default suggestion. */
  readonly advice?: (name: string) => string | undefined;
}

export interface BlockBodyContent {
  readonly attributes: ReadonlyMap<string, Attribute>;
  readonly blocks: readonly Block[];
}

/**
 * Returns the allowed arguments and nested blocks of a body, and reports all others. If an argument is repeated, the
 * first occurrence is kept.
 */
export function readBody(
  body: HclBody,
  rules: BlockBodySchema,
  report: DiagnosticCallback,
): BlockBodyContent {
  const attributes = new Map<string, Attribute>();
  const blocks: Block[] = [];
  for (const item of body.items) {
    const feature =
      rules.isOpenTofu && checkUnknownFeature(item, [...rules.attributes, ...rules.blocks], rules.where);
    if (feature) report(feature);
    else if (item.kind === "block") {
      if (rules.blocks.includes(item.type) || rules.otherBlocks) blocks.push(item);
      else report(unexpectedBlockError(item, rules));
    } else if (!rules.attributes.includes(item.name)) report(unexpectedAttributeError(item, rules));
    // The parser has already reported duplicate arguments.
    else if (!attributes.has(item.name) && !isOmittedByNull(item, rules)) attributes.set(item.name, item);
  }
  for (const { name, nameRange } of attributes.values())
    reportUnsupportedName(name, rules, nameRange, report);
  for (const { type, typeRange } of blocks) reportUnsupportedName(type, rules, typeRange, report);
  return { attributes, blocks };
}

const isOmittedByNull = ({ name, expression }: Attribute, { nullable }: BlockBodySchema): boolean =>
  nullable?.includes(name) === true && isNullLiteral(expression);

function reportUnsupportedName(
  name: string,
  rules: BlockBodySchema,
  range: SourceRange,
  report: DiagnosticCallback,
): void {
  if (rules.later?.includes(name)) report(unsupportedFeatureError(name, rules.where, range));
}

function unexpectedAttributeError(attribute: Attribute, rules: BlockBodySchema): Diagnostic {
  const { name, nameRange: range } = attribute;
  if (rules.blocks.includes(name)) {
    return errorDiagnostic(
      "block-written-as-argument",
      `${quoted(name)} must be a block`,
      `In ${rules.where}, ${quoted(name)} is a nested block. Remove the equals sign: ${name} { … }.`,
      { range },
    );
  }
  return errorDiagnostic(
    "unsupported-argument",
    `Unknown argument ${quoted(name)}`,
    formatUnknownNameDetail(name, rules, `This argument is not supported in ${rules.where}.`),
    { range },
  );
}

function unexpectedBlockError(block: Block, rules: BlockBodySchema): Diagnostic {
  const { type, typeRange: range } = block;
  if (rules.attributes.includes(type)) {
    return errorDiagnostic(
      "argument-written-as-block",
      `${quoted(type)} must be an argument`,
      `In ${rules.where}, ${quoted(type)} is an argument. Use an equals sign to set it: ${type} = ….`,
      { range },
    );
  }
  return errorDiagnostic(
    "unsupported-block",
    `Unknown block ${quoted(type)}`,
    formatUnknownNameDetail(type, rules, `Blocks of this type are not supported in ${rules.where}.`),
    { range },
  );
}

function formatUnknownNameDetail(name: string, rules: BlockBodySchema, problem: string): string {
  const advice = rules.advice?.(name);
  if (advice !== undefined) return `${problem} ${advice}`;
  const names = [...rules.attributes, ...rules.blocks].filter((one) => !rules.later?.includes(one));
  const allowed = [...new Set(names)].sort();
  return `${problem} ${suggestOrListChoices(name, allowed)}`;
}

/**
 * Returns the first of the given blocks, for a block type that may appear only once. Reports an error for each
 * duplicate block and for any label.
 */
export function readSingleBlock(
  blocks: readonly Block[],
  where: string,
  report: DiagnosticCallback,
): Block | undefined {
  for (const block of blocks) checkNoLabels(block, report);
  for (const extra of blocks.slice(1)) {
    report(
      errorDiagnostic(
        "duplicate-block",
        `Duplicate "${extra.type}" block`,
        `Only one block of this type is allowed in ${where}. Merge the blocks.`,
        {
          range: extra.header,
        },
      ),
    );
  }
  return blocks[0];
}
