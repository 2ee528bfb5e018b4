/** @module Determines which names the scopes of a template use and assign, by the rules of Jinja2's compiler. */
import type { Statement } from "../syntax/syntax-tree.ts";
import { flattenStatements, listAssignedNames, listExpressions, listNames } from "../syntax/traversal.ts";

/** Returns the names that statements and their bodies refer to. */
export const listUsedNames = (body: readonly Statement[]): string[] =>
  listNames(flattenStatements(body).flatMap(listExpressions));

/** Returns the statements of one scope, to which the branches of an `if` belong. */
const listScopeStatements = (body: readonly Statement[]): Statement[] =>
  body.flatMap((node) =>
    node.kind === "if"
      ? [node, ...listScopeStatements([...node.branches.flatMap((branch) => branch.body), ...node.otherwise])]
      : [node],
  );

/** Returns the names that statements assign in their own scope. */
export const listScopeNames = (body: readonly Statement[]): string[] =>
  listScopeStatements(body).flatMap(listAssignedNames);

/** Returns the names that a statement reads in the scope that contains it. */
function listOwnReads(node: Statement): string[] {
  if (node.kind === "macro" || (node.kind === "set" && node.body)) return [];
  return listNames(
    node.kind === "for" ? [node.items] : node.kind === "call" ? [node.call] : listExpressions(node),
  );
}

/** Returns the names that a scope reads or assigns itself, without those of its inner scopes. */
export const listMentionedNames = (body: readonly Statement[]): string[] =>
  listScopeStatements(body).flatMap((node) => [...listOwnReads(node), ...listAssignedNames(node)]);

/**
 * Returns the names that an inner scope uses before this scope assigns them. If the assignment is the first mention of
 * such a name, Jinja2 treats the name as undefined until then, even if a variable has that name.
 * @param outer the names that the enclosing scopes mention
 */
export function listShadowedNames(body: readonly Statement[], outer: readonly string[]): string[] {
  const [mentioned, used] = [new Set(outer), new Set<string>()];
  return body.flatMap((node) => {
    if (node.kind !== "block") for (const name of listUsedNames([node])) used.add(name);
    for (const name of listOwnReads(node)) mentioned.add(name);
    const shadowed = listAssignedNames(node).filter((name) => used.has(name) && !mentioned.has(name));
    for (const name of listMentionedNames([node])) mentioned.add(name);
    return shadowed;
  });
}
