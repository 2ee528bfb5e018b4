/** @module Determines which names the scopes of a template use and assign, by the rules of Jinja2's compiler. */
import { spend, stepCost } from "../python/budget.ts";
import type { Expression, Statement } from "../syntax/syntax-tree.ts";
import { flattenStatements, listAssignedNames, listExpressions, listNames } from "../syntax/traversal.ts";

export interface ScopeNames {
  /** The names that the scope and its inner scopes read. Jinja2 defines a name such as `loop` only if it is read. */
  readonly used: ReadonlySet<string>;
  /** For each name in the scope itself, whether its first mention is an unconditional assignment. */
  readonly isAssignedFirst: ReadonlyMap<string, boolean>;
}

const cache = new WeakMap<readonly Statement[], ScopeNames>();

/**
 * Returns the names of the scope that has the given body.
 * @param defaults the default values of a macro's parameters, which are evaluated before its body
 */
export function getScopeNames(body: readonly Statement[], defaults: readonly Expression[] = []): ScopeNames {
  const cached = cache.get(body);
  if (cached) return cached;
  const statements = flattenStatements(body);
  spend(statements.length * stepCost);
  const used = new Set(listNames(statements.flatMap(listExpressions)));
  // The block that overrides a scoped block may read `loop`.
  if (statements.some((node) => node.kind === "block" && node.isScoped)) used.add("loop");
  const isAssignedFirst = new Map<string, boolean>();
  const mention = (names: readonly string[], isAssigned: boolean) => {
    for (const name of names) isAssignedFirst.getOrInsert(name, isAssigned);
  };
  const visit = (nodes: readonly Statement[], isUnconditional: boolean) => {
    for (const node of nodes) {
      mention(listNames(listOuterExpressions(node)), false);
      mention(listAssignedNames(node), isUnconditional);
      if (node.kind === "if")
        visit([...node.branches.flatMap((branch) => branch.body), ...node.otherwise], false);
    }
  };
  mention(listNames(defaults), false);
  visit(body, true);
  const names = { used, isAssignedFirst };
  cache.set(body, names);
  return names;
}

/** Returns the expressions of a statement that belong to the scope that contains it. */
function listOuterExpressions(node: Statement): Expression[] {
  if (node.kind === "macro" || (node.kind === "set" && node.body)) return [];
  return node.kind === "for" ? [node.items] : node.kind === "call" ? [node.call] : listExpressions(node);
}
