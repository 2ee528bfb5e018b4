/** @module Validates the values of input variables before any host is contacted. */

import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { qualifiedValueName } from "../names/reference-index.ts";
import { createScopeFactory } from "../names/scope-factory.ts";
import { unknownResources } from "../resources/resource-values.ts";
import { formatInputLocation, type VariableInput } from "./input-value.ts";
import { checkVariable } from "./variables.ts";

/**
 * Reports failed validation rules of the root module's variables. Rules that depend on resources are skipped.
 *
 * @param inputs the variable inputs, in order of increasing precedence
 */
export function checkRootVariables(
  evalContext: EvaluationContext,
  inputs: readonly VariableInput[],
  problems: DiagnosticCollector,
): void {
  const locations = new Map(inputs.map((input) => [input.name, formatInputLocation(input)]));
  const scopes = createScopeFactory(evalContext, unknownResources, (problem) => problems.report(problem));
  const { variables } = evalContext.root.configuration;
  for (const variable of variables.values()) {
    // A module that is validated in its own directory has no caller to set `hosts`.
    if (variable.isGenerated && !locations.has(variable.name)) continue;
    checkVariable(variable, scopes.scope({}), problems, locations.get(variable.name));
  }
}

/**
 * Evaluates the child module variables that do not depend on any resource, so that their errors are reported before any
 * host is contacted.
 */
export function checkFixedInputs(
  modules: readonly ModuleInstance[],
  evalContext: EvaluationContext,
  problems: DiagnosticCollector,
): void {
  const scopes = createScopeFactory(evalContext, unknownResources, (problem) => problems.report(problem));
  for (const module of modules) {
    if (module.caller === undefined) continue;
    const scope = scopes.scope({}, undefined, module);
    for (const name of module.configuration.variables.keys()) {
      if (evalContext.isFixed(qualifiedValueName(module, "var", name)))
        scope.resolve?.("var", [{ attribute: name }]);
    }
  }
}
