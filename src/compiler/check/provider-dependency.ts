/**
 * @module Detects expressions that depend on the Conn3x provider. The provider configuration must not contain them,
 * because OpenTofu configures a provider before it uses the provider's resources, data sources or functions.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";

/** The expressions of local values, keyed by name. */
export type LocalValues = ReadonlyMap<string, Expression>;

/** Checks whether an expression uses a Conn3x resource, data source or function, directly or through local values. */
export function dependsOnProvider(expression: Expression, locals: LocalValues): boolean {
  const seen = new Set<string>();
  const queue = [expression];
  let found = false;
  for (let next = queue.pop(); next !== undefined && !found; next = queue.pop()) {
    visitExpression(next, (node, bound) => {
      if (node.kind === "call" && node.name.startsWith("provider::conn3x::")) found = true;
      if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return;
      const root = node.object.name;
      if (bound.has(root)) return;
      if ((root === "data" ? node.name : root).startsWith("conn3x_") || root === "step") found = true;
      const local = root === "local" && !seen.has(node.name) ? locals.get(node.name) : undefined;
      if (local === undefined) return;
      seen.add(node.name);
      queue.push(local);
    });
  }
  return found;
}
