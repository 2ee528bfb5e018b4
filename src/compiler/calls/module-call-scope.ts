/**
 * @module Resolves names in a `module` block inside a circuit. The `when` argument and the input variables can be
 * evaluated for each host, whereas `for_each` is evaluated once for all hosts.
 */

import { type Diagnostic, type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration, ModuleCallDeclaration } from "../declare/declaration.ts";
import { resolveExpression } from "../lower/resolve-references.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { type CircuitNameScope, findMembersBefore, generatedHostVariable } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { findHostDependencies } from "../per-host/host-dependencies.ts";
import { hostNameVariable } from "./module-interface-names.ts";

/**
 * Creates the scope that resolves names such as `host` and `each` in a module call's arguments. Per-host arguments are
 * evaluated once per host, in a generated `for` expression.
 */
export function createCallScope(
  call: ModuleCallDeclaration,
  circuit: CircuitDeclaration,
  facts: CircuitNameScope["facts"],
): CircuitNameScope {
  const host = (build: SyntaxNodeBuilder) => build.path(generatedHostVariable);
  const hostName = (build: SyntaxNodeBuilder) => build.path(hostNameVariable);
  return {
    circuit,
    where: `module "${call.name}"`,
    ...findMembersBefore(call, circuit),
    facts,
    hostRoot: generatedHostVariable,
    host,
    hostName,
    each:
      call.forEach === undefined
        ? { key: hostName, value: host }
        : { key: (build) => build.path("each", "key"), value: (build) => build.path("each", "value") },
  };
}

/**
 * Resolves an input variable or the `for_each` of a module call. An input that differs between hosts refers to the
 * variables of a generated `for` expression. Such a value in `for_each` is an error.
 *
 * @param argument the name of the input variable, or `for_each`
 */
export function resolveModuleArgument(
  expression: Expression,
  argument: string,
  call: ModuleCallDeclaration,
  {
    circuit,
    facts,
    report,
  }: Pick<CircuitNameScope, "circuit" | "facts"> & { readonly report: DiagnosticCallback },
): Expression {
  const hasEach = call.forEach !== undefined && argument !== "for_each";
  const checked = rewriteExpression(expression, (node, bound) => {
    const root = node.kind === "attributeAccess" ? node.object : node;
    if (hasEach || root.kind !== "variable" || root.name !== "each" || bound.has("each")) return undefined;
    report(eachUnavailableError(node));
    return buildAt(node).broken();
  });
  if (argument !== "for_each" || !findHostDependencies(checked, circuit).isPerHost)
    return resolveExpression(checked, createCallScope(call, circuit, facts), report);
  report(perHostForEachError(expression, circuit));
  return buildAt(expression).broken();
}

const eachUnavailableError = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "reference-not-allowed",
    '"each" cannot be used here',
    'In a module block, "each" is available only in the input variables, and only if the block sets for_each.',
    {
      range,
    },
  );

function perHostForEachError(range: Expression, { hostValues }: CircuitDeclaration): Diagnostic {
  const cause =
    hostValues === undefined
      ? ""
      : ` The calling circuit sets these variables per host: ${[...hostValues.variables].join(", ")}.`;
  return errorDiagnostic(
    "reference-not-allowed",
    "Per-host value cannot be used in the for_each of a module",
    `Each instance of a module covers all hosts of the circuit, so for_each cannot differ between hosts.${cause} List the keys for all hosts in for_each, and filter them with "when", which can refer to both host and each.`,
    { range },
  );
}
