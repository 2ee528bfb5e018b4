/**
 * @module Validates a block such as `file { … }` against the schema of its resource type. This covers setting names,
 * required settings and nested blocks. Values are validated later, once they are known.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { findClosestName, suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Attribute, Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { listPublicAttributes } from "../../values/schema/attribute-flags.ts";
import { type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { findArgumentAdvice, type UnsupportedArgumentHint } from "../declare/ansible-keywords.ts";
import { getEffectiveBlockType, readDynamicBlock } from "../declare/dynamic-block.ts";
import { findGeneratedSettingAdvice } from "../declare/generated-setting-advice.ts";
import { isNeverNull, isNullLiteral, literalString } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { checkNumberStrings } from "./lossy-number-conversions.ts";

export interface SettingsValidationContext {
  /** The name of the block as it appears in messages, such as `file`. */
  readonly blockName: string;
  /** The block that an error about a missing setting points to. */
  readonly block: Block;
  /** Whether the block is a resource or data source, whose login can be an argument. */
  readonly isResource?: boolean;
  /** Whether the block is the kind block of a step or handler, which must not contain generated settings. */
  readonly isKindBlock?: boolean;
  /** Error hints for settings that exist in the schema but are not allowed in this block, keyed by setting name. */
  readonly misplacedAdvice?: Readonly<Record<string, string>>;
}

/**
 * Validates the arguments and nested blocks of a body against a schema.
 *
 * @returns the body without the invalid items, so that the remaining values can still be checked
 */
export function checkSettings(
  body: HclBody,
  schema: BlockSchema,
  context: SettingsValidationContext,
  report: DiagnosticCallback,
): HclBody {
  const present = new Set<string>();
  const intendedNames = new Set<string>();
  const items: (Attribute | Block)[] = [];
  for (const item of body.items) {
    const name = item.kind === "attribute" ? item.name : item.type;
    const checked =
      item.kind === "attribute"
        ? checkAttribute(item, schema, context, report)
        : checkBlock(item, schema, context, present, report);
    if (checked !== undefined) {
      present.add(name);
      items.push(checked);
    }
    // A misspelt name should cause only one error, so the intended setting is not also reported as missing.
    else
      intendedNames.add(
        findAnsibleAdvice(item, schema, context)?.setting ??
          findClosestName(name, listConfigurableNames(schema)) ??
          name,
      );
  }
  const build = buildAt(context.block.header);
  for (const name of intendedNames) {
    if (!present.has(name) && getOwnProperty(schema.attributes, name) !== undefined)
      items.push(build.attribute(name, build.broken()));
  }
  for (const [name, attribute] of Object.entries(schema.attributes)) {
    if (!attribute.required || present.has(name) || intendedNames.has(name)) continue;
    if (context.misplacedAdvice?.[name] !== undefined) continue;
    items.push(build.attribute(name, build.broken()));
    report(
      errorDiagnostic(
        "missing-argument",
        `Missing required setting ${quoted(name)} in ${ensureQuoted(context.blockName)}`,
        attribute.description,
        {
          range: context.block.header,
        },
      ),
    );
  }
  const excluded = checkExclusiveGroups(body, schema, report);
  const validItems = items.filter((item) => !excluded.has(item));
  return validItems.length === body.items.length &&
    validItems.every((item, index) => item === body.items[index])
    ? body
    : { ...body, items: validItems };
}

const findAnsibleAdvice = (
  item: Attribute | Block,
  schema: BlockSchema,
  context: SettingsValidationContext,
): UnsupportedArgumentHint | undefined =>
  item.kind === "attribute"
    ? findArgumentAdvice(
        context.blockName,
        item.name,
        literalString(item.expression),
        listAllowedNames(schema, context),
      )
    : undefined;

const ensureQuoted = (blockName: string): string => (blockName.includes('"') ? blockName : `"${blockName}"`);

/** Validates one argument against the schema. Returns undefined if the argument is not allowed in this block. */
function checkAttribute(
  item: Attribute,
  schema: BlockSchema,
  context: SettingsValidationContext,
  report: DiagnosticCallback,
): Attribute | undefined {
  const { name, nameRange: range } = item;
  const fail = (code: string, summary: string, detail: string): undefined => {
    report(errorDiagnostic(code, summary, detail, { range }));
    return undefined;
  };
  const misplacedAdvice =
    getOwnProperty(context.misplacedAdvice, name) ??
    (context.isKindBlock ? findGeneratedSettingAdvice(schema, name) : undefined);
  if (misplacedAdvice !== undefined)
    return fail("misplaced-setting", `Misplaced setting ${quoted(name)}`, misplacedAdvice);
  if (name === "ssh" && context.isResource && "ssh" in schema.blocks) return item;
  const attribute = getOwnProperty(schema.attributes, name);
  if (attribute === undefined) {
    return getOwnProperty(schema.blocks, name) === undefined
      ? fail(
          "unsupported-argument",
          `Unknown setting ${quoted(name)}`,
          `${ensureQuoted(context.blockName)} has no setting with this name. ${findAnsibleAdvice(item, schema, context)?.advice ?? suggestOrListChoices(name, listAllowedNames(schema, context))}`,
        )
      : fail(
          "block-written-as-argument",
          `${quoted(name)} must be a block`,
          `Remove the equals sign: ${name} { … }.`,
        );
  }
  if (!isConfigurable(attribute)) {
    return fail(
      "read-only-attribute",
      `${quoted(name)} cannot be set`,
      "This attribute is read-only: Conn3x computes its value, and other expressions can refer to it. Remove the argument.",
    );
  }
  const isSecret = attribute.sensitive === true || attribute.writeOnly !== undefined;
  checkNumberStrings(item.expression, attribute.type, isSecret, report);
  return item;
}

function checkBlock(
  item: Block,
  schema: BlockSchema,
  context: SettingsValidationContext,
  present: ReadonlySet<string>,
  report: DiagnosticCallback,
): Block | undefined {
  const { type, typeRange: range } = item;
  const fail = (code: string, summary: string, detail: string): undefined => {
    report(errorDiagnostic(code, summary, detail, { range }));
    return undefined;
  };
  const misplacedAdvice = getOwnProperty(context.misplacedAdvice, type);
  if (misplacedAdvice !== undefined)
    return fail("misplaced-setting", `Misplaced setting ${quoted(type)}`, misplacedAdvice);
  const generatedSchema =
    type === "dynamic" ? getOwnProperty(schema.blocks, getEffectiveBlockType(item)) : undefined;
  if (generatedSchema?.repeated) {
    const content = readDynamicBlock(item, report)?.content;
    if (content === undefined) return undefined;
    const context = { blockName: getEffectiveBlockType(item), block: content };
    return withContentBody(item, content, checkSettings(content.body, generatedSchema, context, report));
  }
  const block = getOwnProperty(schema.blocks, type);
  if (block === undefined) {
    return getOwnProperty(schema.attributes, type) === undefined
      ? fail(
          "unsupported-block",
          `Unknown block ${quoted(type)}`,
          `${ensureQuoted(context.blockName)} does not support blocks of this type. ${suggestOrListChoices(type, listAllowedNames(schema, context))}`,
        )
      : fail(
          "argument-written-as-block",
          `${quoted(type)} must be an argument`,
          `Use an equals sign to set it: ${type} = ….`,
        );
  }
  if (present.has(type) && !block.repeated)
    return fail(
      "duplicate-block",
      `Duplicate ${quoted(type)} block`,
      "Only one block of this type is allowed here. Merge the blocks.",
    );
  if (item.labels.length > 0)
    return fail(
      "unexpected-block-label",
      `Unexpected label on ${quoted(type)} block`,
      `Blocks of this type have no labels. Use ${type} { … }.`,
    );
  const body = checkSettings(item.body, block, { blockName: type, block: item }, report);
  return body === item.body ? item : { ...item, body };
}

/** Returns a copy of a `dynamic` block in which the `content` block has the given body. */
function withContentBody(item: Block, content: Block, body: HclBody): Block {
  if (body === content.body) return item;
  const items = item.body.items.map((inner) => (inner === content ? { ...content, body } : inner));
  return { ...item, body: { ...item.body, items } };
}

/**
 * Reports conflicts between mutually exclusive settings, and returns the reported items. A literal null counts as
 * unset.
 */
function checkExclusiveGroups(
  body: HclBody,
  schema: BlockSchema,
  report: DiagnosticCallback,
): ReadonlySet<Attribute | Block> {
  const excluded = new Set<Attribute | Block>();
  const first = new Map<string, { readonly name: string; readonly nonNull: boolean }>();
  for (const item of body.items) {
    if (item.kind === "attribute" && isNullLiteral(item.expression)) continue;
    const name = item.kind === "attribute" ? item.name : item.type;
    const group =
      getOwnProperty(schema.attributes, name)?.oneOf ?? getOwnProperty(schema.blocks, name)?.oneOf;
    if (group === undefined) continue;
    const nonNull = item.kind === "block" || isNeverNull(item.expression);
    const other = first.get(group);
    if (other === undefined || other.name === name) first.set(group, { name, nonNull });
    // Report the conflict only if at least one value is known to be non-null. If both may be null, the check must wait
    // until they are evaluated.
    else if (nonNull || other.nonNull) {
      excluded.add(item);
      report(
        errorDiagnostic(
          "conflicting-settings",
          `Conflicting settings ${quoted(name)} and ${quoted(other.name)}`,
          "These settings are mutually exclusive. Set only one of them.",
          {
            range: item.kind === "attribute" ? item.nameRange : item.typeRange,
          },
        ),
      );
    }
  }
  return excluded;
}

/** Returns the names of the settings and blocks that are allowed in this context. */
const listAllowedNames = (
  schema: BlockSchema,
  { misplacedAdvice }: SettingsValidationContext,
): readonly string[] =>
  listConfigurableNames(schema).filter((name) => getOwnProperty(misplacedAdvice, name) === undefined);

const listConfigurableNames = (schema: BlockSchema): readonly string[] =>
  [
    ...listPublicAttributes(schema)
      .filter(([, attribute]) => isConfigurable(attribute))
      .map(([name]) => name),
    ...Object.keys(schema.blocks),
  ].sort();

const getOwnProperty = <V>(record: Readonly<Record<string, V>> | undefined, name: string): V | undefined =>
  record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
