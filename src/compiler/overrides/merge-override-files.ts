/**
 * @module Merges the override files of a directory, such as `override.tf`, into the blocks of its other files.
 * Source: OpenTofu's "Override Files".
 */
import type { Diagnostic, DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { ParsedFile } from "../model.ts";
import { isOverride } from "../source/configuration-files.ts";
import { getItemName, mergeBlock, replaceItems, reportUnsupportedOverride } from "./merge-block.ts";

type BodyItem = Attribute | Block;

/** The files of a directory after its override files have been merged. */
export interface MergedSources {
  /** The files in their original order. An override file keeps only the blocks that add a declaration. */
  readonly sources: readonly ParsedFile[];
  /**
   * The blocks and local values of override files that match no hand-written declaration, in the order in which they
   * apply. A block may still match a compiled step.
   */
  readonly unmatched: readonly BodyItem[];
  readonly diagnostics: readonly Diagnostic[];
}

/** The number of labels of each block type that is matched by its labels. */
const labelCounts: ReadonlyMap<string, number> = new Map([
  ["variable", 1],
  ["output", 1],
  ["module", 1],
  ["provider", 1],
  ["resource", 2],
  ["data", 2],
  ["ephemeral", 2],
]);

const forbiddenTypes: readonly string[] = ["moved", "removed", "import", "check"];

/**
 * Applies the override files to the other files, one block at a time.
 *
 * @param written the files of one directory, sorted by name
 */
export function mergeOverrideFiles(written: readonly ParsedFile[]): MergedSources {
  const overrides = written.filter(({ file }) => isOverride(file.name));
  if (overrides.length === 0) return { sources: written, unmatched: [], diagnostics: [] };
  const diagnostics: Diagnostic[] = [];
  const report: DiagnosticCallback = (diagnostic) => void diagnostics.push(diagnostic);
  const contents = new Map(written.map((one) => [one, overrides.includes(one) ? [] : [...one.body.items]]));
  const files = [...contents.values()];
  const unmatched: BodyItem[] = [];
  for (const override of overrides) {
    for (const item of override.body.items) {
      const result = item.kind === "block" ? applyBlock(item, files, report) : "added";
      if (result === "added") contents.get(override)!.push(item);
      else unmatched.push(...result);
    }
  }
  const sources = written.map((one) => ({ ...one, body: { ...one.body, items: contents.get(one)! } }));
  return { sources, unmatched, diagnostics };
}

/**
 * Applies one block of an override file to `files`, which holds the top-level items of each file. Returns `"added"` if
 * the block must be read like a block of an ordinary file, and otherwise the parts that have no original.
 */
function applyBlock(
  block: Block,
  files: readonly BodyItem[][],
  report: DiagnosticCallback,
): "added" | readonly BodyItem[] {
  const { type, labels } = block;
  if (forbiddenTypes.includes(type)) {
    const detail = `An override file cannot contain ${type} blocks. Move the block to another file.`;
    reportUnsupportedOverride(detail, block.header, report);
    return [];
  }
  if (isSettings(block)) {
    removeReplacedSettings(block, files);
    return "added";
  }
  if (type === "locals" && labels.length === 0 && block.body.items.every(({ kind }) => kind === "attribute"))
    return block.body.items.filter((local) => !replaceLocal(local, files));
  if (labels.length !== labelCounts.get(type)) return "added";
  const identity = getIdentity(block);
  const isFound = updateFirst(
    files,
    (base) => getIdentity(base) === identity,
    (base) => maskSensitiveValues(mergeBlock(base, block, report), [base, block]),
  );
  if (isFound) return [];
  // The default configuration of a provider exists even without a block.
  return type === "provider" && getAlias(block) === undefined ? "added" : [block];
}

/** Replaces the first block that passes a test, and returns whether there was one. */
function updateFirst(
  files: readonly BodyItem[][],
  matches: (block: Block) => boolean,
  update: (block: Block) => Block,
): boolean {
  for (const items of files) {
    const index = items.findIndex((item) => item.kind === "block" && matches(item));
    if (index === -1) continue;
    items[index] = update(items[index] as Block);
    return true;
  }
  return false;
}

const replaceLocal = (local: BodyItem, files: readonly BodyItem[][]): boolean =>
  updateFirst(
    files,
    ({ type, body }) =>
      type === "locals" && body.items.some((item) => getItemName(item) === getItemName(local)),
    (base) => ({ ...base, body: replaceItems(base.body, { ...base.body, items: [local], gaps: [] }) }),
  );

const getIdentity = (block: Block): string =>
  JSON.stringify([block.type, ...block.labels.map(({ value }) => value), getAlias(block)]);

function getAlias({ type, body }: Block): string | undefined {
  const alias = type === "provider" ? body.items.find((item) => getItemName(item) === "alias") : undefined;
  return alias?.kind === "attribute" ? literalString(alias.expression) : undefined;
}

const isSettings = ({ type }: Block): boolean => type === "terraform" || type === "tofu";

/**
 * Removes the version constraints and backends that a `terraform` block of an override file replaces. The entries of
 * `required_providers` stay, because the code that reads them uses the last one.
 */
function removeReplacedSettings(override: Block, files: readonly BodyItem[][]): void {
  const names = override.body.items.map(getItemName);
  const storage = ["backend", "cloud"];
  const replacesStorage = names.some((name) => storage.includes(name));
  const isReplaced = (item: BodyItem): boolean =>
    getItemName(item) === "required_version"
      ? names.includes("required_version") && item.file !== override.file
      : replacesStorage && storage.includes(getItemName(item)) && item.file !== override.file;
  for (const items of files) {
    items.forEach((item, index) => {
      if (item.kind !== "block" || !isSettings(item)) return;
      const kept = item.body.items.filter((setting) => !isReplaced(setting));
      items[index] = { ...item, body: { ...item.body, items: kept } };
    });
  }
}

/**
 * Masks the value of a sensitive variable or output in source excerpts. Masking normally depends on a `sensitive`
 * argument in the same block, but an override can put the two in different files.
 */
function maskSensitiveValues(merged: Block, parts: readonly Block[]): Block {
  const isSecret = merged.body.items.some(
    (item) =>
      item.kind === "attribute" &&
      (item.name === "sensitive" || item.name === "ephemeral") &&
      !(item.expression.kind === "keyword" && item.expression.value === false),
  );
  if (!isSecret || (merged.type !== "variable" && merged.type !== "output")) return merged;
  for (const item of parts.flatMap(({ body }) => body.items))
    if (item.kind === "attribute" && (item.name === "default" || item.name === "value"))
      item.file.conceal([item.name]);
  return merged;
}
