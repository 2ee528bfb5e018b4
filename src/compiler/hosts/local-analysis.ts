/**
 * @module Questions about the text of local values, answered once for each value.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import type { LocalValues } from "../check/provider-dependency.ts";

/** How long a chain of local values may be: a longer one could overflow the stack. */
const maxReferenceDepth = 200;

/**
 * @param analyse gives the answer for an expression, and asks for the local values in it
 * @param fallback the answer for an unknown local value, one that needs itself, and a chain that is too long
 * @returns a function that gives the answer for the name of a local value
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
