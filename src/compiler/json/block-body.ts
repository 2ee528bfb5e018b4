/**
 * @module Converts a JSON configuration file to the same syntax tree that the equivalent HCL file would produce.
 *
 * Source: HCL JSON Syntax Specification, "Structural Elements".
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceFile, SourceRange } from "../../diagnostics/source.ts";
import type { Attribute, Block, BlockLabel, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { invalidExpressionAt } from "../../lang/hcl/syntax-tree.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { type BlockLabelCountLookup, getBlockLayout, topLevelLayout } from "./block-layout.ts";
import { findDuplicateKeys } from "./duplicate-keys.ts";
import { expressionFromJson } from "./expression.ts";
import { parseJson } from "./parse.ts";
import { getAttributeForm } from "./string-interpretation.ts";
import type { JsonNode, JsonObjectProperty, JsonString } from "./tree.ts";

/** Parses a configuration file in JSON syntax. After errors, the body contains only the items that could be parsed. */
export const parseJsonFile = (file: SourceFile, kinds: KindRegistry) =>
  parseBody(file, kinds, { type: "", path: [], shape: topLevelLayout });

/** Parses a JSON document as the body of a nested block. `path` lists the types of the blocks, outermost first. */
export function parseJsonBlockBody(file: SourceFile, path: readonly string[]) {
  const [type, kinds] = [path.at(-1)!, new Map()];
  return parseBody(file, kinds, { type, path, shape: getBlockLayout(type, path, kinds) });
}

function parseBody(
  file: SourceFile,
  kinds: KindRegistry,
  owner: EnclosingJsonBlock,
): {
  readonly body: HclBody;
  /** Whether the file is invalid JSON, in which case its blocks could not be read. */
  readonly unclear: boolean;
  readonly diagnostics: readonly Diagnostic[];
} {
  const whole: SourceRange = { file, start: 0, end: file.text.length };
  const parsed = parseJson(file);
  if ("problem" in parsed)
    return { body: { items: [], ...whole }, unclear: true, diagnostics: [parsed.problem] };
  const diagnostics: Diagnostic[] = [];
  const context: JsonConversionContext = { kinds, report: (diagnostic) => void diagnostics.push(diagnostic) };
  const items = convertItems(parsed.node, owner, context);
  return { body: { items, ...whole }, unclear: false, diagnostics };
}

interface JsonConversionContext {
  readonly kinds: KindRegistry;
  readonly report: DiagnosticCallback;
}

/** The block whose body is being converted. */
interface EnclosingJsonBlock {
  readonly type: string;
  /** The types and labels of the block and its enclosing blocks, outermost first. */
  readonly path: readonly string[];
  readonly shape: BlockLabelCountLookup;
}

function convertItems(
  node: JsonNode,
  owner: EnclosingJsonBlock,
  context: JsonConversionContext,
): readonly (Attribute | Block)[] {
  const seen = new Set<string>();
  return readMembers(node, context).flatMap(({ key, value }): readonly (Attribute | Block)[] => {
    if (key.value === "//") return [];
    const labels = owner.shape(key.value, value);
    if (labels !== undefined) return convertBlocks(key, value, labels, [], owner, context);
    if (seen.has(key.value)) {
      context.report(duplicateAttributeError(key));
      return [];
    }
    seen.add(key.value);
    return [convertAttribute(key, value, owner, context)];
  });
}

/** Creates the error for a duplicate JSON property, pointing to the key of the later definition. */
export const duplicateAttributeError = (key: JsonString): Diagnostic =>
  errorDiagnostic(
    "duplicate-attribute",
    "Duplicate attribute",
    `${quoted(key.value)} is already set. Remove one of the definitions.`,
    {
      range: key,
    },
  );

/** Returns the properties of a JSON object, or of all objects in an array. Reports an error for any other value. */
function readMembers(node: JsonNode, { report }: JsonConversionContext): readonly JsonObjectProperty[] {
  const objects = node.kind === "array" ? node.items : [node];
  return objects.flatMap((object) => {
    if (object.kind === "object") return object.members;
    report(
      errorDiagnostic(
        "json-object-required",
        "JSON object required",
        "The body of a block must be a JSON object.",
        {
          range: object,
        },
      ),
    );
    return [];
  });
}

function convertAttribute(
  key: JsonString,
  value: JsonNode,
  { type, path }: EnclosingJsonBlock,
  context: JsonConversionContext,
): Attribute {
  // `notify` lists handlers only inside a `circuit` block. In a top-level `module` block, it is an ordinary input
  // variable.
  const notifies =
    key.value === "notify" &&
    (type === "step" || (type === "module" && (path[0] === "circuit" || path[0] === "procedure")));
  const form = notifies
    ? hasPlainHandlerNames(value)
      ? "static"
      : "reference"
    : getAttributeForm(type, key.value);
  for (const warning of findDuplicateKeys(value)) context.report(warning);
  let isValid = true;
  const parsed = expressionFromJson(value, form, (diagnostic) => {
    isValid = false;
    context.report(diagnostic);
  });
  return {
    kind: "attribute",
    name: key.value,
    nameRange: key,
    expression: isValid ? parsed : invalidExpressionAt(value),
    file: key.file,
    start: key.start,
    end: value.end,
  };
}

/** Checks whether a `notify` list uses plain names (`["reload"]`) instead of references (`["handler.reload"]`). */
const hasPlainHandlerNames = (value: JsonNode): boolean =>
  value.kind === "array" && value.items.every((item) => item.kind !== "string" || !item.value.includes("."));

function convertBlocks(
  key: JsonString,
  value: JsonNode,
  remainingLabels: number,
  labels: readonly JsonString[],
  owner: EnclosingJsonBlock,
  context: JsonConversionContext,
): readonly Block[] {
  if (value.kind === "keyword" && value.value === null) return [];
  if (remainingLabels > 0) {
    return readMembers(value, context).flatMap((member) =>
      convertBlocks(key, member.value, remainingLabels - 1, [...labels, member.key], owner, context),
    );
  }
  const contents = value.kind === "array" ? value.items : [value];
  return contents.map((content) => convertBlock(key, labels, content, owner, context));
}

function convertBlock(
  key: JsonString,
  labels: readonly JsonString[],
  content: JsonNode,
  owner: EnclosingJsonBlock,
  context: JsonConversionContext,
): Block {
  const { file } = key;
  const type = key.value;
  const path = [...owner.path, type, ...labels.map((label) => label.value)];
  const inside: EnclosingJsonBlock = { type, path, shape: getBlockLayout(type, path, context.kinds) };
  const name = labels.at(-1) ?? key;
  const header = { file, start: name.start, end: name.end };
  const body = {
    items: convertItems(content, inside, context),
    file,
    start: content.start,
    end: content.end,
  };
  return {
    ...buildAt(key).block(type, []),
    header,
    labels: labels.map(({ value, start, end }): BlockLabel => ({ value, quoted: true, file, start, end })),
    body,
    start: name.start,
    end: content.end,
  };
}
