/** @module Evaluates console expressions against the resources in the state. */

import type { Configuration } from "../../compiler/index.ts";
import type { ProviderSchema } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import type { InstanceKey } from "../../values/address.ts";
import { isConversionError } from "../../values/convert.ts";
import { showType } from "../../values/format-value.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { markPaths } from "../../values/marks.ts";
import { findSensitivePaths, withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { loadForEvaluation, type ResourceTypeInfo } from "../evaluate/load-configuration.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import type { InstanceExpansion } from "../evaluate/resources/instance-expansion.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { findRunOnceHosts, keepRunOnceHosts } from "../plan/stored/run-once-hosts.ts";
import { readSensitivePaths } from "../state/sensitive-paths.ts";
import type { StateFile, StateResource } from "../state/state.ts";
import { unwrapTypeCalls } from "./console-type-function.ts";

export interface ConsoleOptions {
  readonly configuration: Configuration;
  readonly schema: ProviderSchema;
  /** The values of input variables, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  readonly state: StateFile;
}

export interface ExpressionConsole {
  evaluate(text: string): {
    /** The value of the expression, or undefined after an error. */
    readonly value: Value | undefined;
    /** The result of the `type` function, if the whole expression is a call to it. */
    readonly type?: string;
    readonly diagnostics: readonly Diagnostic[];
  };
}

/**
 * Creates an expression console, like `terraform console`, for a configuration and its state. The returned `console` is
 * undefined if the configuration has errors.
 */
export function openConsole(options: ConsoleOptions): {
  readonly console: ExpressionConsole | undefined;
  readonly diagnostics: readonly Diagnostic[];
} {
  const { configuration, schema, variables, state } = options;
  const problems = new DiagnosticCollector();
  const now = new Date();
  const functions = createFunctions(configuration.directory, { planTime: now, now });
  const loaded = loadForEvaluation(
    { configuration, schema, variables, functions, planTime: now, unset: "unknown" },
    problems,
  );
  if (problems.failed) return { console: undefined, diagnostics: problems.all };
  const values = loadStateValues(state, loaded.types);
  let reported: Diagnostic[] = [];
  const { evalContext } = keepRunOnceHosts(loaded, findRunOnceHosts(loaded, state));
  const scopes = createScopeFactory({ ...evalContext, fixed: new Map() }, values, (one) =>
    reported.push(one),
  );
  const evaluateText: ExpressionConsole["evaluate"] = (text) => {
    reported = [];
    const parsed = parseExpression(new SourceFile("<console>", text));
    if (hasErrors(parsed.diagnostics)) return { value: undefined, diagnostics: parsed.diagnostics };
    const { operand, depth, problems } = unwrapTypeCalls(parsed.expression);
    if (problems.length > 0) return { value: undefined, diagnostics: problems };
    const { value, diagnostics } = evaluate(operand, scopes.scope({}));
    const all = [...reported, ...diagnostics];
    if (hasErrors(all)) return { value: undefined, diagnostics: all };
    // A nested call such as `type(type(x))` always prints "type".
    const type = depth === 0 ? {} : { type: depth > 1 ? "type" : showType(value.type) };
    return { value, ...type, diagnostics: all };
  };
  return { console: { evaluate: evaluateText }, diagnostics: problems.all };
}

function loadStateValues(
  { resources }: StateFile,
  types: ReadonlyMap<string, ResourceTypeInfo>,
): ResourceValueStore {
  const values = new ResourceValueStore();
  for (const [address, resource] of resources) {
    const type = types.get(resource.type);
    if (type === undefined) continue;
    values.declare(address, inferExpansion(resource), type.objectType);
    for (const { key, attributes, sensitivePaths } of resource.instances.values()) {
      const read = fromJson(parseJson(attributes), type.objectType);
      if (isConversionError(read)) continue;
      const object = read.value;
      const marks = [...readSensitivePaths(sensitivePaths), ...findSensitivePaths(type, object)];
      values.set(address, key, markPaths(object, withDerivedMarks(type.schema, marks)));
    }
  }
  return values;
}

/** Infers from the instance keys in the state whether a resource uses `count`, `for_each` or neither. */
function inferExpansion({ instances }: StateResource): InstanceExpansion {
  const keys = [...instances.keys()];
  const numbers = keys.filter((key): key is number => typeof key === "number");
  if (numbers.length > 0) return { kind: "count", count: Math.max(...numbers) + 1 };
  const stringKeys = keys.filter((key: InstanceKey): key is string => typeof key === "string");
  if (stringKeys.length === 0) return { kind: "single" };
  return { kind: "each", entries: new Map(stringKeys.map((key) => [key, nullValue({ kind: "dynamic" })])) };
}
