/** @module Reads the settings of a `template` block that determine how it is compiled. */

import { type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { isNullLiteral, literalString } from "../hosts/literal-expressions.ts";

/** The name of the generated argument that holds the options of `jinja`. A configuration cannot spell it. */
export const jinjaOptionsName = "jinja options";

/** Returns the expression of a setting, or undefined if the setting is missing or the literal `null`. */
export function getSetting({ body }: Block, name: string): Expression | undefined {
  const expression = findAttribute(body, name)?.expression;
  return expression === undefined || isNullLiteral(expression) ? undefined : expression;
}

/** Returns the language of a template, or undefined if it depends on the computed end of the path. */
export function getTemplateSyntax(block: Block): "jinja" | "hcl" | undefined {
  const [syntax, source] = [getSetting(block, "syntax"), getSetting(block, "source")];
  if (syntax !== undefined) return literalString(syntax) === "jinja" ? "jinja" : "hcl";
  return source && findSyntax(source);
}

function findSyntax(path: Expression): "jinja" | "hcl" | undefined {
  if (path.kind === "parentheses") return findSyntax(path.inner);
  if (path.kind === "conditional")
    return findSyntax(path.then) === findSyntax(path.otherwise) ? findSyntax(path.then) : undefined;
  const last = path.kind === "template" ? path.parts.at(-1) : undefined;
  if (last?.kind === "interpolation") return findSyntax(last.expression);
  const end = literalString(path) ?? (last?.kind === "literal" ? last.value : "");
  if (end.endsWith(".j2")) return "jinja";
  return ".j2".endsWith(end) ? undefined : "hcl";
}
