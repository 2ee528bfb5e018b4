/** @module Maps an attribute path to a source range in the configuration. */

import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Attribute, Block, Expression, HclBody } from "../../../lang/hcl/syntax-tree.ts";
import type { Path } from "../../../values/path.ts";
import { findSubexpression } from "../variables/input-value.ts";

/**
 * Returns the source location of the setting at an attribute path, such as `ssh.port`. Falls back to the closest
 * enclosing expression or block. Returns undefined if the first name in the path is not set in the body.
 */
export function settingRange(body: HclBody, path: Path | undefined): SourceRange | undefined {
  const [step, ...rest] = path ?? [];
  if (step === undefined || !("attribute" in step)) return undefined;
  const name = step.attribute;
  for (const item of body.items) {
    if (item.kind !== "attribute") continue;
    if (item.name === name)
      return name === "ssh" ? sshSettingRange(item, rest) : findSubexpression(item.expression, rest);
  }
  const { block, inside } = findBlock(body, name, rest);
  if (block !== undefined) return settingRange(block.body, inside) ?? block.header;
  const list = findDynamicCollection(body, name);
  return list && findInCollection(list, rest);
}

/** An `ssh` argument, with the source locations of the settings that the calling circuits define. */
export interface SshSettingsArgument extends Attribute {
  readonly inheritedRanges?: ReadonlyMap<string, SourceRange>;
}

/**
 * Returns the source location of a setting in an `ssh` argument. That is the module's own override in
 * `merge(login, { … })` if there is one, and otherwise the definition in the calling circuit.
 */
export function sshSettingRange(
  { expression, inheritedRanges }: SshSettingsArgument,
  path: Path,
): SourceRange {
  const own =
    expression.kind === "call" && expression.name === "merge"
      ? (expression.args.at(-1) ?? expression)
      : expression;
  const found = findSubexpression(own, path);
  const [step] = path;
  if (found !== own) return found;
  return (step && "attribute" in step ? inheritedRanges?.get(step.attribute) : undefined) ?? expression;
}

/**
 * Returns the nested block that a path selects, and the rest of the path. A leading index selects one of several
 * repeated blocks.
 */
function findBlock(
  body: HclBody,
  type: string,
  path: Path,
): { readonly block: Block | undefined; readonly inside: Path } {
  const blocks = body.items.filter((item): item is Block => item.kind === "block" && item.type === type);
  const [step, ...rest] = path;
  return step !== undefined && "index" in step
    ? { block: blocks[step.index], inside: rest }
    : { block: blocks[0], inside: path };
}

/** Returns the `for_each` expression of the `dynamic` block that generates the given block type. */
function findDynamicCollection(body: HclBody, type: string): Expression | undefined {
  const block = body.items.find(
    (item): item is Block =>
      item.kind === "block" && item.type === "dynamic" && item.labels[0]?.value === type,
  );
  const forEach = block?.body.items.find((item) => item.kind === "attribute" && item.name === "for_each");
  return forEach?.kind === "attribute" ? forEach.expression : undefined;
}

/**
 * Finds the part of an expression that an error about `path` should point to. For `try(a, b)`, it is unclear which
 * argument was used, so the whole call is returned unless exactly one argument contains the path.
 */
function findInCollection(list: Expression, path: Path): Expression {
  if (list.kind !== "call" || list.name !== "try") return findSubexpression(list, path);
  const found = list.args
    .map((arg) => findSubexpression(arg, path))
    .filter((part, index) => part !== list.args[index]);
  return found.length === 1 ? found[0]! : list;
}
