/** @module Determines whether an expression in a circuit differs between hosts, and which steps it needs. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { type CircuitDeclaration, findMembersNamed } from "../declare/declaration.ts";
import { resourceName } from "../generated-names.ts";
import { rewriteExpression, visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { readNamedReference, usesHostValues } from "./host-values.ts";

/** The values that an expression uses, either directly or through the local values of its circuit. */
export interface HostDependencies {
  /** Whether the value can differ between hosts. */
  readonly isPerHost: boolean;
  readonly usesFacts: boolean;
  /** The names of the circuit's steps that the expression refers to. */
  readonly steps: ReadonlySet<string>;
  /** The names of the circuit's module calls that the expression refers to. */
  readonly modules: ReadonlySet<string>;
}

/** Analyses an expression as the user wrote it in a `circuit` block. */
export function findHostDependencies(expression: Expression, circuit: CircuitDeclaration): HostDependencies {
  const [steps, modules] = [new Set<string>(), new Set<string>()];
  let [isPerHost, usesFacts] = [false, false];
  // The loop also visits the entries that it adds, and visits each only once if local values form a cycle.
  const reachable = new Set([expression]);
  for (const next of reachable) {
    isPerHost ||= usesModuleHostValues(next, circuit);
    visitExpression(next, (node, bound) => {
      isPerHost ||= node.kind === "variable" && node.name === "host" && !bound.has("host");
      const { root, name } = readNamedReference(node, bound) ?? {};
      usesFacts ||= root === "host" && name === "facts";
      const named = <T extends { readonly name: string }>(wanted: string, members: readonly T[]) =>
        root === wanted && name !== undefined ? findMembersNamed(members, name) : [];
      for (const local of named("local", circuit.locals)) reachable.add(local.expression);
      for (const call of named("module", circuit.calls)) modules.add(call.name);
      for (const step of named("step", circuit.steps)) {
        steps.add(step.name);
        isPerHost ||= !step.runOnce;
      }
    });
  }
  return { isPerHost, usesFacts, steps, modules };
}

function usesModuleHostValues(expression: Expression, circuit: CircuitDeclaration): boolean {
  if (circuit.hostValues === undefined) return false;
  const withCompiledNames = rewriteExpression(expression, (node, bound) => {
    const { root, name = "" } = readNamedReference(node, bound) ?? {};
    return root === "module" && circuit.calls.some((call) => call.name === name)
      ? buildAt(node).path("module", resourceName(circuit.name, name))
      : undefined;
  });
  return usesHostValues(withCompiledNames, circuit.hostValues);
}
