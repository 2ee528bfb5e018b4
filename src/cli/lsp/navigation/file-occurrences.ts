/** @module Finds the paths of local files in expressions, and the variables of templates in HCL's syntax. */
import { resolve } from "node:path";
import { getReferencePath, literalKey, literalString } from "../../../compiler/index.ts";
import type { SourceFile } from "../../../diagnostics/source.ts";
import { parseTemplate } from "../../../lang/hcl/parse/parse.ts";
import { type Block, type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { type Target, unquote } from "./declarations.ts";
import { type Occurrence, visitReferences } from "./occurrence.ts";

export const toPathTarget = (name: string): Target => ({ kind: "path", directory: "", scope: "", name });

const toTemplateVariable = (template: string, name: string): Target => ({
  kind: "template variable",
  directory: template,
  scope: "",
  name,
});

/**
 * Returns the file that an expression names, and the variables that it passes to a template. A string is a path if it
 * starts with `${path.module}`, is the first argument of a function for files, or is the `source` of a block.
 *
 * @param block the block, if the expression is its `source`
 */
export function listPathOccurrences(
  directory: string,
  node: Expression,
  block?: Block,
): readonly Occurrence[] {
  const isCall = node.kind === "call" && /file|jinja/.test(node.name);
  const [written = node, variables] = isCall
    ? node.args
    : [node, findAttribute(block?.body, "vars")?.expression];
  const relative = readModulePath(written) ?? (isCall || block ? literalString(written) : undefined);
  if (!relative) return [];
  const path = resolve(directory, relative);
  const keys = variables?.kind === "object" ? variables.items.map(({ key }) => key) : [];
  return [
    { target: toPathTarget(path), range: unquote(written), role: "reference" },
    ...keys.map(
      (key): Occurrence => ({
        target: toTemplateVariable(path, literalKey(key) ?? ""),
        range: unquote(key),
        role: "declaration",
      }),
    ),
  ];
}

function readModulePath(expression: Expression): string | undefined {
  if (expression.kind !== "template" || expression.parts.length !== 2) return undefined;
  const [first, second] = expression.parts;
  if (first?.kind !== "interpolation" || second?.kind !== "literal") return undefined;
  const { expression: root } = first;
  const isModule = root.kind === "attributeAccess" && root.object.kind === "variable";
  return isModule && getReferencePath(root)?.join(".") === "path.module" ? `.${second.value}` : undefined;
}

/** Returns the uses of variables in a template file. */
export function listTemplateOccurrences(file: SourceFile): readonly Occurrence[] {
  const found: Occurrence[] = [];
  const { parts } = parseTemplate(file);
  visitReferences(
    { kind: "template", form: "heredoc", parts, file, start: 0, end: file.text.length },
    (_, [root]) => {
      if (root !== undefined)
        found.push({
          target: toTemplateVariable(file.name, root.name),
          range: root.range,
          role: "reference",
        });
    },
  );
  return found;
}
