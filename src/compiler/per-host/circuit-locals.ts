/** @module Compiles the `locals` blocks of a circuit to ordinary local values. */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { hostNameVariable } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { formatFileAndLine } from "../declare/labels.ts";
import { circuitLocalName, hostsLocalName } from "../generated-names.ts";
import { resolveExpression } from "../lower/resolve-references.ts";
import { type CircuitNameScope, generatedHostVariable, selectMembers } from "../lower/scope.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { NamedExpression } from "../model.ts";
import { findHostDependencies } from "./host-dependencies.ts";
import { buildHostMap } from "./host-map.ts";

/**
 * Compiles the local values of a circuit. A value that differs between hosts becomes a map by host name. It may refer
 * to any step, because the order is checked where the value is used.
 */
export function lowerCircuitLocals(
  circuit: CircuitDeclaration,
  facts: CircuitNameScope["facts"],
  report: DiagnosticCallback,
): readonly NamedExpression[] {
  const scope: CircuitNameScope = {
    circuit,
    where: "a local value",
    ...selectMembers(circuit, () => true),
    facts,
    hostRoot: generatedHostVariable,
    host: (build) => build.path(generatedHostVariable),
    hostName: (build) => build.path(hostNameVariable),
    each: {
      code: "reference-not-allowed",
      summary: '"each" cannot be used in a local value',
      detail: 'All steps of the circuit share its local values. Use "host" to refer to the current host.',
    },
  };
  return circuit.locals.map(({ name, expression, range }) => {
    const { isPerHost } = findHostDependencies(expression, circuit);
    const value = resolveExpression(expression, scope, report);
    const hosts = buildAt(expression).path("local", hostsLocalName(circuit.name));
    return {
      name: circuitLocalName(circuit.name, name, isPerHost),
      range,
      ...(isPerHost ? { isPerHost, expression: buildHostMap(hosts, value, circuit) } : { expression: value }),
    };
  });
}

/**
 * Reports the local values of a circuit whose names are already in use, and returns the circuit without them.
 *
 * @param topLevel the local values that are declared outside circuits
 */
export function removeConflictingLocals(
  circuit: CircuitDeclaration,
  topLevel: readonly NamedExpression[],
  report: DiagnosticCallback,
): CircuitDeclaration {
  const locals = circuit.locals.filter((local) => {
    const first = [...topLevel, ...circuit.locals].find(({ name }) => name === local.name)!;
    if (first === local) return true;
    report(
      errorDiagnostic(
        "duplicate-declaration",
        `Duplicate local value ${quoted(local.name)}`,
        `This name is already declared at ${formatFileAndLine(first.range)}. A circuit reads its own local values and the top-level ones as local.NAME, so rename one of the two.`,
        { range: local.range },
      ),
    );
    return false;
  });
  return { ...circuit, locals };
}
