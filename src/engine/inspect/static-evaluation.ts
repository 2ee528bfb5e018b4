/** @module Evaluates a configuration for static analysis, without reading the state or contacting hosts. */

import type { Configuration } from "../../compiler/index.ts";
import { providerSchema } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { markPaths } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { findSensitivePaths } from "../../values/schema/sensitive-paths.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import { unknownResources } from "../evaluate/resources/resource-values.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { loadVariables, readVariableConstraint } from "../evaluate/variables/variables.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import {
  type HostValidationOptions,
  loadTolerantly,
  type ValidateOptions,
  validateConfiguration,
} from "./validate.ts";

const createDecision: Decision = {
  action: "create",
  reasons: [{ kind: "create" }],
  edits: [],
  drift: [],
  requiresReplace: [],
};

/**
 * Builds a plan that creates every configured instance. The plan is for analysis only and cannot be applied. Values
 * that depend on hosts or on unset variables are unknown. A resource with unknown keys is represented by one instance
 * without a key.
 */
export function buildStaticPlan(options: ValidateOptions): {
  readonly plan: Plan;
  readonly diagnostics: readonly Diagnostic[];
} {
  const changes: PlannedChange[] = [];
  const diagnostics = validateConfiguration(
    options,
    ({ resource, type }, subject, key, { config, marks }) => {
      if (resource.mode === "data" || getPath(config, at("when"))?.data === false) return;
      // Marking the unset secrets would hide nothing, and would copy the login for each instance.
      const secrets = findSensitivePaths(type, config).filter(
        ({ path }) => getPath(config, path)?.data !== null,
      );
      const after = markPaths(config, [...marks, ...secrets]);
      changes.push({
        ...subject,
        type: type.name,
        name: resource.name,
        key,
        decision: createDecision,
        ...(options.configuration.procedure !== undefined && { condition: "always" }),
        before: nullValue(config.type),
        after,
      });
    },
  );
  const { variables } = loadTolerantly(options, new DiagnosticCollector()).evalContext;
  return {
    plan: { mode: "normal", changes, variables, outputs: [], diagnostics: [], stateChanged: false },
    diagnostics,
  };
}

/** A function that evaluates an expression in the root module. Resource attributes evaluate to unknown values. */
type RootModuleEvaluator = (expression: Expression) => {
  readonly value: Value;
  readonly diagnostics: readonly Diagnostic[];
};

/**
 * Creates an evaluator for expressions in the root module.
 *
 * @param plan a plan whose variables take precedence over `options.variables`, because a saved plan has its own values
 */
export function createRootEvaluator(
  options: HostValidationOptions,
  plan: Pick<Plan, "variables">,
): RootModuleEvaluator {
  const { evalContext } = loadTolerantly({ ...options, decrypts: true }, new DiagnosticCollector());
  const variables = new Map(evalContext.variables);
  for (const [name, value] of plan.variables ?? []) {
    const declared = options.configuration.variables.get(name);
    const constraint = declared && evalContext.constraints.get(declared);
    if (constraint === undefined) continue;
    const converted = convert(constraint.withDefaults(value), constraint.type);
    if (!isConversionError(converted)) variables.set(name, converted.value);
  }
  const problems: Diagnostic[] = [];
  const scopes = createScopeFactory(
    { ...evalContext, variables, fixed: new Map() },
    unknownResources,
    (problem) => problems.push(problem),
  );
  return (expression) => {
    const { value, diagnostics } = evaluate(expression, scopes.scope({}));
    return { value, diagnostics: [...problems.splice(0), ...diagnostics] };
  };
}

/** Loads a configuration for looking up its steps and hosts. Errors are ignored, and unset variables are unknown. */
export const loadForNameResolution = (
  configuration: Configuration,
  variables: readonly VariableInput[],
): LoadedConfiguration =>
  loadTolerantly(
    { configuration, provider: { schema: providerSchema }, variables, decrypts: true },
    new DiagnosticCollector(),
  );

/** Returns all strings in the root module's sensitive and ephemeral variables, so that they can be masked in output. */
export function listSecretVariableStrings(
  configuration: Configuration,
  inputs: readonly VariableInput[],
): readonly string[] {
  // These diagnostics are discarded, because invalid values are reported when the command itself loads the variables.
  const problems = new DiagnosticCollector();
  const declared = configuration.variables;
  const functions = createFunctions(configuration.directory, { planTime: new Date() });
  const constraints = new Map(
    [...declared.values()].map((one) => [one, readVariableConstraint(one, problems)]),
  );
  const values = loadVariables(declared, inputs, { functions, constraints, unset: "unknown" }, problems);
  return [...declared.values()]
    .filter(({ sensitive, ephemeral }) => sensitive || ephemeral)
    .flatMap(({ name }) => [...collectStrings(values.get(name)!)]);
}
