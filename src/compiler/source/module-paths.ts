/** @module Makes the literal relative paths in the steps of a child module start in the module's directory. */

import { isAbsolute } from "node:path";
import type { Attribute, Block, Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { formatResourceType } from "../../resources/framework/kind.ts";
import { templateStep } from "../../resources/index.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { ParsedFile } from "../model.ts";

/**
 * Rewrites `source = "page.html"` to `source = "${path.module}/page.html"` in each setting that names a path on the
 * controller. A computed path is unchanged, because it may come from the caller.
 */
export function withModulePaths(files: readonly ParsedFile[], kinds: KindRegistry): readonly ParsedFile[] {
  const isLocalPath = (kind: string, { name, expression }: Attribute): boolean => {
    if (kind === templateStep.name) return name === "source" || name === "search_path";
    const schema = kinds.get(formatResourceType("step", kind))?.schema.attributes[name];
    // The name of an installed role has no slash.
    if (schema?.localInputs === "role") return literalString(expression)?.includes("/") === true;
    return Boolean(schema?.localFile || schema?.localDirectory || schema?.localInputs);
  };
  const rewriteSettings = ({ type, body }: Block): HclBody => ({
    ...body,
    items: body.items.map((item) =>
      item.kind === "attribute" && isLocalPath(type, item)
        ? { ...item, expression: startInModule(item.expression) }
        : item,
    ),
  });
  const rewriteStep = (step: Block) => mapBlocks(step.body, undefined, rewriteSettings);
  const rewriteCircuit = (circuit: Block) => mapBlocks(circuit.body, "step", rewriteStep);
  return files.map((file) => ({ ...file, body: mapBlocks(file.body, "circuit", rewriteCircuit) }));
}

/** Replaces the bodies of the nested blocks of one type, or of all types if `type` is undefined. */
const mapBlocks = (body: HclBody, type: string | undefined, rewrite: (block: Block) => HclBody): HclBody => ({
  ...body,
  items: body.items.map((item) =>
    item.kind === "block" && item.type === (type ?? item.type) ? { ...item, body: rewrite(item) } : item,
  ),
});

function startInModule(expression: Expression): Expression {
  if (expression.kind === "tuple") return { ...expression, items: expression.items.map(startInModule) };
  if (expression.kind === "parentheses") return { ...expression, inner: startInModule(expression.inner) };
  if (expression.kind === "conditional") {
    const [then, otherwise] = [expression.then, expression.otherwise].map(startInModule);
    return { ...expression, then: then!, otherwise: otherwise! };
  }
  const path = literalString(expression);
  // `templatefile` expands a leading tilde to the home directory.
  if (!path || isAbsolute(path) || path.startsWith("~")) return expression;
  const build = buildAt(expression);
  return build.template(build.path("path", "module"), `/${path.replace(/^\.\//, "")}`);
}
