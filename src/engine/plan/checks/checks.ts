/** @module Evaluates `check` blocks. A failed assertion produces a warning and does not stop the run. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { inModule } from "../../../values/address.ts";
import { isUnknown } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { ScopeFactory } from "../../evaluate/names/scope-factory.ts";
import type { CheckResult } from "../../state/check-results.ts";
import { type ConditionDiagnosticTitles, findUnmetConditions, toCheckResult } from "./conditions.ts";

/** The result of a `check` block, with a warning for each assertion that failed or is still unknown. */
export interface EvaluatedCheck extends CheckResult {
  readonly diagnostics: readonly Diagnostic[];
}

const assertionTitles: ConditionDiagnosticTitles = {
  failed: { code: "check-assertion-failed", summary: "Check block assertion failed" },
  unclear: { code: "invalid-condition-result", summary: "Invalid check assertion result" },
  later: { code: "condition-deferred", summary: "Check assertion deferred until apply" },
};

/** Evaluates the `check` blocks of all modules. */
export const evaluateCheckBlocks = (
  scopes: ScopeFactory,
  { modules }: Pick<LoadedConfiguration, "modules">,
): readonly EvaluatedCheck[] =>
  modules.flatMap((module) => {
    const scope = scopes.scope({}, undefined, module);
    return module.configuration.checks.map(({ name, assertions }): EvaluatedCheck => {
      const address = inModule(module.address, `check.${name}`);
      const found = findUnmetConditions(assertions, scope, assertionTitles);
      return {
        ...toCheckResult("check", address, found),
        // Evaluation errors in a check are also downgraded to warnings.
        diagnostics: found.map(({ diagnostic }) => ({
          // Add the address only for checks in child modules, where several module instances share one source range.
          ...(module.address === "" ? {} : { address }),
          ...diagnostic,
          severity: "warning",
        })),
      };
    });
  });

/**
 * Returns the check results for all variables with validation rules. Each result is "pass" or "unknown", because a
 * failed rule would already have stopped the plan.
 */
export const variableCheckResults = (
  scopes: ScopeFactory,
  { modules }: Pick<LoadedConfiguration, "modules">,
): readonly CheckResult[] =>
  modules.flatMap((module) => {
    const scope = scopes.scope({}, undefined, module);
    return [...module.configuration.variables.values()].flatMap(({ name, validations }) => {
      if (validations.length === 0) return [];
      const isKnown = validations.every(({ condition }) => !isUnknown(evaluate(condition, scope).value));
      return [
        {
          kind: "var" as const,
          address: inModule(module.address, `var.${name}`),
          status: isKnown ? ("pass" as const) : ("unknown" as const),
          messages: [],
        },
      ];
    });
  });
