/**
 * @module Adjusts the paths in the blocks that call a module's private copy or belong to one. The copy is compiled
 * into another directory than the original, but must find the same files and modules. The calls of downloaded
 * modules are also redirected to their installed directories, so that OpenTofu uses the pinned content.
 */
import { relative } from "node:path";
import { findReferences } from "../../lang/eval/references.ts";
import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { collectBodyExpressions } from "../lower/expressions.ts";
import { rewriteBody, rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration } from "../model.ts";
import { readNamedReference } from "../per-host/host-values.ts";
import { isLocalSource, toCompiledSource } from "../source/module-source.ts";

/** Returns a block with the `source` and `path.module` that it needs in the directory of `configuration`. */
export function relocateBlock(block: Block, configuration: Configuration): Block {
  const { original, directory } = configuration;
  const moved = block.type === "module" ? relocateSource(block, configuration) : block;
  if (original === undefined || !usesPath(moved)) return moved;
  const path = relative(directory, original.directory);
  return { ...moved, body: rewriteBody(moved.body, (expression) => relocateModulePath(expression, path)) };
}

const usesPath = ({ body }: Block): boolean =>
  collectBodyExpressions(body)
    .flatMap(findReferences)
    .some(({ root }) => root === "path");

/** Returns the source that the named call needs in the generated files, or undefined if it keeps its own. */
export function getRelocatedSource(
  name: string,
  { original, directory, modules, downloads }: Configuration,
): string | undefined {
  const { source = "", configuration: called } = modules.get(name) ?? {};
  const target = (original ?? called?.original) === undefined ? undefined : called?.directory;
  const installed = target ?? downloads?.get(source);
  if (installed === undefined) return undefined;
  const path = relative(directory, installed);
  return path === ".." ? "../" : path.startsWith("../") ? path : `./${path}`;
}

/** Returns the source of the named call in the generated files, or undefined if it is not a local directory. */
export function getCompiledLocalSource(name: string, configuration: Configuration): string | undefined {
  const { source = "" } = configuration.modules.get(name) ?? {};
  return (
    getRelocatedSource(name, configuration) ?? (isLocalSource(source) ? toCompiledSource(source) : undefined)
  );
}

function relocateSource(block: Block, configuration: Configuration): Block {
  const source = getRelocatedSource(block.labels[0]!.value, configuration);
  if (source === undefined) return block;
  const items = block.body.items.map((item) =>
    item.kind === "attribute" && item.name === "source"
      ? { ...item, expression: buildAt(item.expression).string(source) }
      : item,
  );
  return { ...block, body: { ...block.body, items } };
}

/**
 * Replaces `path.module` with the directory of the original. `dirname` removes the `..` segments, so the result is the
 * same string as in the original, and settings that contain it do not change.
 */
const relocateModulePath = (expression: Expression, path: string): Expression =>
  rewriteExpression(expression, (node, bound) => {
    const { root, name } = readNamedReference(node, bound) ?? {};
    const build = buildAt(node);
    return root === "path" && name === "module"
      ? build.call("dirname", build.template(node, `/${path}/`))
      : undefined;
  });
