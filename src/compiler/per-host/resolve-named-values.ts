/** @module Rewrites the references in a circuit to its own local values and to the per-host values of its module. */
import { type Diagnostic, type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { circuitLocalName } from "../generated-names.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import type { CircuitNameScope } from "../lower/scope.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { findHostDependencies, type HostDependencies } from "./host-dependencies.ts";
import { type HostNameBuilder, readNamedReference, selectHostValues } from "./host-values.ts";

/** The variable that holds the host name if a `for` expression of the user hides the usual one. */
const savedHostName = "conn3x_current_name";

/**
 * Replaces `local.NAME` and `var.NAME` with the entry of the current host if the value differs between hosts.
 *
 * @param expression an expression in which `host`, `step` and `module` have already been resolved
 */
export function resolveNamedValues(
  expression: Expression,
  scope: CircuitNameScope,
  report: DiagnosticCallback,
): Expression {
  const { locals, hostValues } = scope.circuit;
  if (locals.length === 0 && hostValues === undefined) return expression;
  let isHidden = false;
  const hostName: HostNameBuilder = (at, bound) => {
    if (!bound.has(scope.hostRoot)) return scope.hostName(buildAt(at));
    isHidden = true;
    return buildAt(at).path(savedHostName);
  };
  const selected = hostValues === undefined ? expression : selectHostValues(expression, hostValues, hostName);
  const value = rewriteExpression(selected, (node, bound) => {
    const { root, name = "" } = readNamedReference(node, bound) ?? {};
    if (root !== "local" || !locals.some((local) => local.name === name)) return undefined;
    const build = buildAt(node);
    const needs = findHostDependencies(node, scope.circuit);
    const problem = checkAvailable(name, node, needs, scope);
    if (problem !== undefined) {
      report(problem);
      return build.broken();
    }
    const local = build.path("local", circuitLocalName(scope.circuit.name, name, needs.isPerHost));
    return needs.isPerHost ? build.index(local, hostName(node, bound)) : local;
  });
  if (!isHidden) return value;
  const build = buildAt(expression);
  const collection = build.tuple([scope.hostName(build)]);
  return build.index(build.forTuple({ valueName: savedHostName, collection, value }), build.number(0));
}

/** Returns an error if a local value needs facts, steps or modules that are not available where it is used. */
function checkAvailable(
  name: string,
  range: Expression,
  { usesFacts, steps, modules }: HostDependencies,
  scope: CircuitNameScope,
): Diagnostic | undefined {
  if (usesFacts && "summary" in scope.facts) {
    const { code, summary, detail } = scope.facts;
    return errorDiagnostic(code, summary, `local.${name} depends on host.facts. ${detail}`, { range });
  }
  const [missing] = [
    ...[...steps].filter((step) => !scope.steps.get(step)).map((step) => `step "${step}"`),
    ...[...modules].filter((call) => !scope.modules?.has(call)).map((call) => `module "${call}"`),
  ];
  if (missing === undefined) return undefined;
  return errorDiagnostic(
    "forward-reference",
    `Local value "${name}" is not available yet`,
    `local.${name} depends on ${missing}, so only the steps, modules and handlers that run after ${missing} can use it. Change the order, or remove the reference.`,
    { range },
  );
}
