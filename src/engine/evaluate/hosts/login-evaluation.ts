/**
 * @module Lets a command evaluate the logins of some hosts although secrets or variables are unavailable. Each
 * unavailable value is unknown, and is reported only if a login then turns out to be unknown too.
 */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import {
  configurationInventoryAdvice,
  type InventoryAdvice,
} from "../../../host/inventory/inventory-advice.ts";
import { type FunctionDefinition, isFunctionError } from "../../../lang/eval/function-definition.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { createFunctions } from "../names/functions.ts";
import type { VariableInput } from "../variables/input-value.ts";
import { missingValueError } from "../variables/variables.ts";

export interface LoginEvaluation {
  /** The variable values, including an unknown value for each required variable that is not set. */
  readonly variables: readonly VariableInput[];
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  /** Returns a copy of the configuration that records which variables its expressions read. */
  observe(loaded: LoadedConfiguration): LoadedConfiguration;
  /** Returns an error for each file that could not be decrypted, and for each variable that was read but is not set. */
  listUnavailable(): readonly Diagnostic[];
}

/** @param decrypts whether functions such as `sops` try to decrypt their files */
export function createLoginEvaluation(
  configuration: Configuration,
  inputs: readonly VariableInput[],
  decrypts: boolean,
  advice: InventoryAdvice = configurationInventoryAdvice,
): LoginEvaluation {
  const unset = [...configuration.variables.values()].filter(
    (variable) => variable.default === undefined && !inputs.some(({ name }) => name === variable.name),
  );
  const failures = new Set<string>();
  const read = new Set<string>();
  const elsewhere: EvaluationContext["elsewhere"] = (root, [step], module) => {
    if (root === "var" && module.caller === undefined && step && "attribute" in step)
      read.add(step.attribute);
    return undefined;
  };
  let hasLoaded = false;
  const clock = { planTime: new Date() };
  const previews = createFunctions(configuration.directory, clock, false, advice);
  return {
    variables: [
      ...inputs,
      ...unset.map(({ name }): VariableInput => ({ name, text: "", form: "broken", source: "" })),
    ],
    functions: decrypts
      ? withFallback(createFunctions(configuration.directory, clock, true, advice), previews, failures)
      : previews,
    observe(loaded) {
      hasLoaded = true;
      return { ...loaded, evalContext: { ...loaded.evalContext, elsewhere, fixed: new Map() } };
    },
    listUnavailable: () => [
      // If loading failed, it is not known which variables were involved.
      ...unset.filter(({ name }) => read.has(name) || !hasLoaded).map(missingValueError),
      ...[...failures].map((failure) =>
        errorDiagnostic("login-secret-not-decrypted", advice.decryptionSummary, `${failure}.`),
      ),
    ],
  };
}

/** Makes each provider function return its preview if only the decryption fails, and adds the error to `failures`. */
function withFallback(
  functions: LoginEvaluation["functions"],
  previews: LoginEvaluation["functions"],
  failures: Set<string>,
): LoginEvaluation["functions"] {
  const entries = [...functions].map(([name, definition]): [string, FunctionDefinition] => {
    const preview = previews.get(name)!;
    if (!name.startsWith("provider::") || !("call" in definition && "call" in preview))
      return [name, definition];
    const call: typeof definition.call = (args) => {
      const result = definition.call(args);
      if (!isFunctionError(result)) return result;
      const fallback = preview.call(args);
      if (!isFunctionError(fallback)) failures.add(result.error);
      return fallback;
    };
    return [name, { ...definition, call }];
  });
  return new Map(entries);
}
