/** @module Evaluates the preconditions of outputs in all modules. An output whose precondition fails is not stored. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { inModule } from "../../../values/address.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { ScopeFactory } from "../../evaluate/names/scope-factory.ts";
import type { CheckResult } from "../../state/check-results.ts";
import { type ConditionDiagnosticTitles, findUnmetConditions, toCheckResult } from "./conditions.ts";

const titles: ConditionDiagnosticTitles = {
  failed: { code: "output-precondition-failed", summary: "Output precondition failed" },
  unclear: { code: "invalid-condition-result", summary: "Invalid output precondition result" },
  later: { code: "condition-deferred", summary: "Output precondition deferred until apply" },
};

/** The result of evaluating the preconditions of one output. */
export interface OutputCheckResult extends CheckResult {
  /** The name of the output if it belongs to the root module, and undefined otherwise. */
  readonly output: string | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

export const evaluateOutputConditions = (
  scopes: ScopeFactory,
  { modules }: Pick<LoadedConfiguration, "modules">,
): readonly OutputCheckResult[] =>
  modules.flatMap((module) => {
    const scope = scopes.scope({}, undefined, module);
    return [...module.configuration.outputs.values()].flatMap(({ name, preconditions = [] }) => {
      if (preconditions.length === 0) return [];
      const found = findUnmetConditions(preconditions, scope, titles);
      const address = inModule(module.address, `output.${name}`);
      const diagnostics = found.flatMap(({ status, diagnostic }) =>
        status === "unknown" ? [] : [{ address, ...diagnostic }],
      );
      const output = module.caller === undefined ? name : undefined;
      return [{ ...toCheckResult("output_value", address, found), output, diagnostics }];
    });
  });
