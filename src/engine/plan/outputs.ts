/** @module Evaluates the root module's outputs and compares them with their stored values. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { containsMark, withMark } from "../../values/marks.ts";
import { isWhollyFinite, isWhollyKnown } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import { ephemeralOutputError } from "../evaluate/variables/ephemeral-values.ts";
import type { OutputChange } from "../plan.ts";
import type { MutableState } from "../state/state.ts";
import { outputValue } from "../state/stored-object.ts";

/**
 * Keeps an output's value from the state if its new value is unknown. This is used in targeted runs, where an output
 * may depend on excluded resources.
 */
export function keepStoredIfUnknown(outputs: readonly OutputChange[]): readonly OutputChange[] {
  return outputs.map((output) => {
    const { before, after } = output;
    return after !== undefined && !isWhollyKnown(after) ? { ...output, after: before } : output;
  });
}

/**
 * Returns a change for every configured or stored output. For an unchanged output, `before` and `after` are the same
 * object.
 *
 * @param scopes the scope factory, or undefined if all outputs are being destroyed
 */
export function planOutputs(
  scopes: ScopeFactory | undefined,
  loaded: LoadedConfiguration,
  state: MutableState,
  problems: DiagnosticCollector,
): readonly OutputChange[] {
  const after = scopes === undefined ? new Map<string, Value>() : evaluateOutputs(scopes, loaded, problems);
  const names = new Set([...after.keys(), ...state.outputs.keys()]);
  return [...names].map((name) => {
    const stored = state.outputs.get(name);
    const before = stored === undefined ? undefined : outputValue(stored);
    const now = after.get(name);
    const sensitive = loaded.configuration.outputs.get(name)?.sensitive ?? stored?.sensitive ?? false;
    const same =
      before !== undefined &&
      now !== undefined &&
      sensitive === stored?.sensitive &&
      valuesEqual(before, now);
    return { name, before, after: same ? before : now, sensitive };
  });
}

/**
 * Evaluates all locals and the variables and outputs of child modules, so that errors are reported even in unused
 * values.
 */
export function evaluateNamedValues(scopes: ScopeFactory, { modules }: LoadedConfiguration): void {
  for (const module of modules) {
    const scope = scopes.scope({}, undefined, module);
    for (const name of module.configuration.locals.keys()) scope.resolve?.("local", [{ attribute: name }]);
    if (module.caller === undefined) continue;
    for (const name of module.configuration.variables.keys()) scope.resolve?.("var", [{ attribute: name }]);
    const { module: from, call } = module.caller;
    scopes.scope({}, undefined, from).resolve?.("module", [{ attribute: call.name }]);
  }
}

/** Evaluates the root module's outputs. Null and invalid outputs are omitted, and sensitive outputs are marked. */
export function evaluateOutputs(
  scopes: ScopeFactory,
  loaded: LoadedConfiguration,
  problems: DiagnosticCollector,
): ReadonlyMap<string, Value> {
  const values = new Map<string, Value>();
  for (const output of loaded.configuration.outputs.values()) {
    const { name, expression, sensitive } = output;
    const { value, diagnostics } = evaluate(expression, scopes.scope({}));
    if (!problems.reportAll(diagnostics)) continue;
    if (output.ephemeral || containsMark(value, "ephemeral")) {
      problems.report(
        ephemeralOutputError(
          output,
          "Root module outputs are stored in the state, so they cannot be ephemeral. Wrap the value in ephemeralasnull().",
        ),
      );
      continue;
    }
    if (!sensitive && containsMark(value, "sensitive")) {
      problems.report(
        errorDiagnostic(
          "sensitive-output",
          `Output "${name}" refers to sensitive values`,
          "Set sensitive = true in the output block. If the values are safe to reveal, wrap them in nonsensitive() instead.",
          { range: expression },
        ),
      );
      continue;
    }
    if (!isWhollyFinite(value)) {
      problems.report(
        errorDiagnostic(
          "infinite-output",
          `Output "${name}" contains an infinite number`,
          "Infinite numbers can be used in expressions, but cannot be stored in the state. Check the expression for a division by zero.",
          { range: expression },
        ),
      );
      continue;
    }
    if (!isNull(value)) values.set(name, sensitive ? withMark(value, "sensitive") : value);
  }
  return values;
}
