/**
 * @module Resolves names in a `module` block inside a circuit. The `when` argument is evaluated for each host, whereas
 * the input variables and `for_each` are evaluated once for all hosts.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration, ModuleCallDeclaration } from "../declare/declaration.ts";
import { resourceName } from "../generated-names.ts";
import { resolveExpression } from "../lower/resolve-references.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { type CircuitNameScope, findMembersBefore, generatedHostVariable } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { hostNameVariable } from "./module-interface-names.ts";

/**
 * Creates the scope that resolves names such as `host` and `each` in a module call's `when` argument. That argument is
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
 * Resolves a module argument that has the same value for all hosts, and reports any reference to a per-host value.
 *
 * @param argument the name of the input variable, or `for_each`
 */
export function resolveForAllHosts(
  expression: Expression,
  argument: string,
  call: ModuleCallDeclaration,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): Expression {
  const scope = createCallScope(call, circuit, (build) => build.broken());
  const hasEach = call.forEach !== undefined && argument !== "for_each";
  const checked = rewriteExpression(expression, (node, bound) => {
    const root = node.kind === "attributeAccess" ? node.object : node;
    if (root.kind !== "variable" || bound.has(root.name)) return undefined;
    const problem =
      root.name === "each" && !hasEach
        ? eachUnavailableError(node)
        : checkPerHostReference(root.name, node, argument, scope);
    if (problem === undefined) return undefined;
    report(problem);
    return buildAt(node).broken();
  });
  return resolveExpression(checked, scope, report);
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

function checkPerHostReference(
  root: string,
  node: Expression,
  argument: string,
  { circuit, steps }: CircuitNameScope,
): Diagnostic | undefined {
  const problem = (reference: string, advice: string) =>
    errorDiagnostic(
      "reference-not-allowed",
      `"${reference}" cannot be used in ${argument === "for_each" ? "the for_each" : "a variable"} of a module`,
      `A single module call covers all hosts of the circuit, so this value cannot differ between hosts. ${argument === "for_each" ? 'List the keys for all hosts in for_each, and filter them with "when", which can refer to both host and each.' : advice}`,
      { range: node },
    );
  const lookupExample = `var.${argument}[host.name]`;
  if (root === "host")
    return problem(
      "host",
      `Use the "host" object in the module's steps instead, or pass a map keyed by host name and use ${lookupExample} in the module.`,
    );
  const step = root === "step" && node.kind === "attributeAccess" ? steps.get(node.name) : undefined;
  if (step?.kind === undefined || step.runOnce) return undefined;
  const resource = `${step.kind.type}.${resourceName(circuit.name, step.name)}`;
  return problem(
    `step.${step.name}`,
    `Pass a map keyed by host name, such as { for name, one in ${resource} : name => one.revision }, and use ${lookupExample} in the module.`,
  );
}
