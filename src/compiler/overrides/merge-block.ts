/**
 * @module Merges a block from an override file into the block that it overrides.
 * Source: OpenTofu's "Override Files", section "Merging Behavior".
 */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Attribute, Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { getEffectiveBlockType } from "../declare/dynamic-block.ts";
import { literalString } from "../hosts/literal-expressions.ts";

type BodyItem = Attribute | Block;

/** The nested blocks that OpenTofu does not allow in an override file. */
const conditionBlocks: readonly string[] = ["validation", "precondition", "postcondition"];

/**
 * Returns `base` with the contents of `override`. An argument replaces the argument of the same name, and nested blocks
 * replace all blocks of the same type. A `lifecycle` block is merged argument by argument.
 */
export function mergeBlock(base: Block, override: Block, report: DiagnosticCallback): Block {
  const items = override.body.items.filter((item) => takesEffect(item, override.type, report));
  const merged = items.map((item) =>
    isLifecycle(item) ? mergeLifecycle(base.body.items.find(isLifecycle), item, report) : item,
  );
  return { ...base, body: replaceItems(base.body, { ...override.body, items: merged }) };
}

/** Returns `base` with the items of `override` in place of all items of the same name. */
export function replaceItems(base: HclBody, override: HclBody): HclBody {
  const replaced = new Set(override.items.map(getItemName));
  const gaps = [...(base.gaps ?? []), ...(override.gaps ?? [])];
  return {
    ...base,
    items: [...base.items.filter((item) => !replaced.has(getItemName(item))), ...override.items],
    ...(gaps.length > 0 ? { gaps } : {}),
  };
}

/** Returns the name of an argument, or the type of the blocks that a static or dynamic block produces. */
export const getItemName = (item: BodyItem): string =>
  item.kind === "attribute" ? item.name : getEffectiveBlockType(item);

/** Checks whether an item is a `lifecycle` block. */
export const isLifecycle = (item: BodyItem): item is Block & { readonly type: "lifecycle" } =>
  item.kind === "block" && item.type === "lifecycle";

/** Reports a part of an override file that cannot be merged. */
export const reportUnsupportedOverride = (
  detail: string,
  range: SourceRange,
  report: DiagnosticCallback,
): void => report(errorDiagnostic("unsupported-override", "Unsupported override", detail, { range }));

function mergeLifecycle(base: Block | undefined, override: Block, report: DiagnosticCallback): Block {
  const original = base ?? { ...override, body: { ...override.body, items: [] } };
  // OpenTofu records `ignore_changes = all` separately from the list, and an override never resets it.
  const ignoresAll = original.body.items.some(
    (item) =>
      item.kind === "attribute" && item.name === "ignore_changes" && item.expression.kind === "variable",
  );
  const items = override.body.items.filter((item) => !ignoresAll || getItemName(item) !== "ignore_changes");
  return mergeBlock(original, { ...override, body: { ...override.body, items } }, report);
}

/** Checks whether OpenTofu merges an item of an override block, and reports the items that it rejects. */
function takesEffect(item: BodyItem, blockType: string, report: DiagnosticCallback): boolean {
  if (item.kind === "block") {
    if (!conditionBlocks.includes(item.type)) return true;
    const detail = `An override file cannot contain ${item.type} blocks. Move the block to the original declaration.`;
    reportUnsupportedOverride(detail, item.header, report);
    return false;
  }
  const { name, expression } = item;
  const isEmpty =
    (expression.kind === "tuple" || expression.kind === "object") && expression.items.length === 0;
  if (blockType === "lifecycle") return name !== "replace_triggered_by" && name !== "enabled" && !isEmpty;
  if (blockType === "module" && name === "providers") return !isEmpty;
  if (blockType === "output" && name === "description") return literalString(expression) !== "";
  if (name !== "depends_on") return true;
  const detail =
    'An override file cannot change "depends_on". Move the argument to the original declaration.';
  if (!isEmpty) reportUnsupportedOverride(detail, item.nameRange, report);
  return false;
}
