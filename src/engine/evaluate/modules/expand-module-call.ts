/** @module Determines the instances of a module call. */
import type { ModuleCall } from "../../../compiler/index.ts";
import { errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { isUnknown } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { createScopeFactory } from "../names/scope-factory.ts";
import { expand, type InstanceExpansion } from "../resources/instance-expansion.ts";
import { unknownResources } from "../resources/resource-values.ts";
import type { ModuleInstance } from "./module-instance.ts";

/**
 * Evaluates the `count` or `for_each` of a module call. The value must not depend on any resource.
 *
 * @returns the instances to create, or undefined after reporting an error. An unknown value is an error unless `unset`
 *   is "unknown", in which case the result is "unknown".
 */
export function expandCall(
  module: ModuleInstance,
  { name, member, forEach, count }: ModuleCall,
  evalContext: Omit<EvaluationContext, "isFixed" | "fixed">,
  unset: "error" | "unknown",
  problems: DiagnosticCollector,
): InstanceExpansion | "unknown" | undefined {
  const everything = { ...evalContext, isFixed: () => false, fixed: new Map() };
  const scopes = createScopeFactory(everything, unknownResources, (problem) => problems.report(problem));
  const scope = scopes.scope({}, undefined, module);
  const expression = forEach ?? count;
  if (expression !== undefined) {
    const { value, diagnostics } = evaluate(expression, scope);
    const hasUnknownKeys = isUnknown(value) || (value.type.kind === "set" && !isWhollyKnown(value));
    if (hasUnknownKeys && !hasErrors(diagnostics)) {
      if (unset === "unknown") return "unknown";
      problems.report(unknownInstancesError(member?.name ?? name, expression));
      return undefined;
    }
  }
  const { expansion, diagnostics } = expand(forEach, count, scope);
  problems.reportAll(diagnostics);
  return expansion;
}

const unknownInstancesError = (name: string, range: Expression) =>
  errorDiagnostic(
    "module-instances-depend-on-resource",
    `Instances of module "${name}" depend on a resource`,
    "The embedded engine must evaluate a module's count or for_each before it plans any resource. Compute the value from variables and local values only, or use -engine=tofu.",
    { range },
  );
