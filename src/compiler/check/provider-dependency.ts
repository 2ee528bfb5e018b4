/**
 * @module Detects expressions that depend on the Conn3x provider. The provider configuration must not contain them,
 * because OpenTofu configures a provider before it uses the provider's resources, data sources or functions.
 */
import type { LoopVariableNames } from "../../lang/hcl/subexpressions.ts";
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
  return !someSubexpression(
    expression,
    locals,
    (node, bound) =>
      (node.kind === "call" && node.name.startsWith("provider::")) ||
      (node.kind === "variable" && !bound.has(node.name) && !allowed.has(node.name)) ||
      (node.kind === "attributeAccess" && node.name === "facts"),
  );
}

/** Checks whether an expression uses a Conn3x resource, data source or function, directly or through local values. */
export const dependsOnProvider = (expression: Expression, locals: LocalValues): boolean =>
  someSubexpression(expression, locals, (node, bound) => {
    if (node.kind === "call") return node.name.startsWith("provider::conn3x::");
    if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return false;
    const root = node.object.name;
    return (
      !bound.has(root) && ((root === "data" ? node.name : root).startsWith("conn3x_") || root === "step")
    );
  });

/**
 * Checks whether the provider configuration can use an expression without risking a dependency cycle. That excludes
 * module outputs and the managed resources of all providers, because replacing such a resource can form a cycle.
 */
export const isAvailableToProvider = (expression: Expression, locals: LocalValues): boolean =>
  !dependsOnProvider(expression, locals) &&
  !someSubexpression(
    expression,
    locals,
    (node, bound) => node.kind === "variable" && !bound.has(node.name) && !unmanagedRoots.has(node.name),
  );

const unmanagedRoots = new Set(["var", "local", "path", "terraform", "data", "ephemeral"]);

/** Checks whether an expression uses a Conn3x resource or a circuit's module, directly or through local values. */
export const dependsOnCircuitMember = (expression: Expression, locals: LocalValues): boolean =>
  someSubexpression(expression, locals, (node, bound) => {
    if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return false;
    const root = node.object.name;
    return (
      !bound.has(root) && (root.startsWith("conn3x_") || (root === "module" && node.name.includes("__")))
    );
  });

/** Checks whether any part of an expression, or of a local value that it refers to, satisfies a condition. */
function someSubexpression(
  expression: Expression,
  locals: LocalValues,
  matches: (node: Expression, bound: LoopVariableNames) => boolean,
): boolean {
  // The loop also visits the entries that it adds, and visits each only once if local values form a cycle.
  const reachable = new Set([expression]);
  let found = false;
  for (const next of reachable) {
    visitExpression(next, (node, bound) => {
      found ||= matches(node, bound);
      if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return;
      const local = node.object.name === "local" && !bound.has("local") ? locals.get(node.name) : undefined;
      if (local !== undefined) reachable.add(local);
    });
    if (found) return true;
  }
  return false;
}
