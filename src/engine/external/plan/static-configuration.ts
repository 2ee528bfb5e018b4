/**
 * @module Evaluates the parts of a configuration that do not need the external engine: the order of Conn3x resources,
 * and the settings that refer only to variables and locals.
 */
import type { Configuration } from "../../../compiler/index.ts";
import { providerSchema } from "../../../core/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import { type LoadedConfiguration, loadForEvaluation } from "../../evaluate/load-configuration.ts";
import type { ModuleInstance } from "../../evaluate/modules/module-instance.ts";
import { createFunctions } from "../../evaluate/names/functions.ts";
import { createScopeFactory } from "../../evaluate/names/scope-factory.ts";
import { unknownResources } from "../../evaluate/resources/resource-values.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";

/** The parts of a configuration that Conn3x can evaluate without the external engine. */
export interface StaticallyKnownConfiguration {
  readonly loaded: LoadedConfiguration;
  /**
   * Creates an evaluation scope for a module, in which all resource values are unknown.
   *
   * @param report receives the errors in any local values that are evaluated
   */
  scope(report: DiagnosticCallback, module?: ModuleInstance): Scope;
}

/**
 * Loads a configuration without the blocks of other providers. Errors are ignored because the engine reports them, and
 * values that only the engine can evaluate are unknown.
 */
export function loadKnownConfiguration(
  configuration: Configuration,
  variables: readonly VariableInput[],
): StaticallyKnownConfiguration {
  const planTime = new Date();
  const functions = createFunctions(configuration.directory, { planTime });
  const withoutForeign = { ...configuration, unsupportedBlocks: [], diagnostics: [] };
  const options = { configuration: withoutForeign, schema: providerSchema, variables, functions, planTime };
  const loaded = loadForEvaluation({ ...options, unset: "unknown" }, new DiagnosticCollector());
  return {
    loaded,
    scope: (report, module) =>
      createScopeFactory(loaded.evalContext, unknownResources, report).scope({}, undefined, module),
  };
}

/**
 * Returns a function that loads the configuration on its first call and caches the result. This delays loading until
 * the configuration has been validated.
 */
export function lazyKnownConfiguration(
  configuration: Configuration,
  variables: readonly VariableInput[],
): () => StaticallyKnownConfiguration {
  let known: StaticallyKnownConfiguration | undefined;
  return () => {
    known ??= loadKnownConfiguration(configuration, variables);
    return known;
  };
}
