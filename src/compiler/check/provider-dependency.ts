/**
 * @module Detects expressions that depend on the Conn3x provider. The provider configuration must not contain them,
 * because OpenTofu configures a provider before it uses the provider's resources, data sources or functions.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";

/** The expressions of local values, keyed by name. */
export type LocalValues = ReadonlyMap<string, Expression>;

/**
 * Checks whether an expression depends only on input variables, paths and built-in functions, directly or through local
 * values. A provider configuration that refers to a resource could form a cycle when that resource is replaced.
 *
 * @param names further root names that the expression may use, such as `host`
 */
export function isStaticExpression(
  expression: Expression,
  locals: LocalValues,
  names: readonly string[] = [],
): boolean {
  const allowed = new Set(["var", "local", "path", "terraform", ...names]);
  const seen = new Set<string>();
  const queue = [expression];
  let isStatic = true;
  for (let next = queue.pop(); next !== undefined && isStatic; next = queue.pop()) {
    visitExpression(next, (node, bound) => {
      if (node.kind === "call" && node.name.startsWith("provider::")) isStatic = false;
      if (node.kind === "variable" && !bound.has(node.name) && !allowed.has(node.name)) isStatic = false;
      if (node.kind !== "attributeAccess") return;
      if (node.name === "facts") isStatic = false;
      if (node.object.kind !== "variable" || node.object.name !== "local" || seen.has(node.name)) return;
      seen.add(node.name);
      const local = locals.get(node.name);
      if (local !== undefined) queue.push(local);
    });
  }
  return isStatic;
}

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
