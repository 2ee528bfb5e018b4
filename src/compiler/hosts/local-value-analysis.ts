/** @module Memoises a static analysis of local values, so that each value is analysed only once. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { LocalValues } from "../check/provider-dependency.ts";

/** The maximum depth of references between local values. Following a longer chain could overflow the stack. */
const maxReferenceDepth = 200;

/**
 * Creates a memoised function that analyses the local value with a given name.
 *
 * @param analyse analyses an expression. It may call the returned function for the local values that the expression refers
 *   to.
 * @param fallback the result for an undeclared local value, a cyclic reference, or a chain that is too long
 */
export function memoiseLocalAnalysis<A>(
  locals: LocalValues,
  analyse: (expression: Expression) => A,
  fallback: A,
): (name: string) => A {
  const cache = new Map<string, A>();
  let depth = 0;
  return (name) => {
    const cached = cache.get(name);
    if (cached !== undefined) return cached;
    const expression = locals.get(name);
    if (expression === undefined || cache.has(name) || depth === maxReferenceDepth) return fallback;
    cache.set(name, fallback);
    depth++;
    const found = analyse(expression);
    depth--;
    cache.set(name, found);
    return found;
  };
}
