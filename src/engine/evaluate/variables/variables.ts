/**
 * @module Determines the values of input variables: applies defaults, converts values to their declared types and runs
 * validation rules.
 */

import type { VariableBlock } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { findClosestName, suggestName } from "../../../diagnostics/suggestions.ts";
import { unevaluatedVariableError } from "../../../diagnostics/unevaluated-variable.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { FunctionDefinition } from "../../../lang/eval/function-definition.ts";
import { createScope, type Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { containsAnyMark, containsMark, withMarks } from "../../../values/marks.ts";
import { formatPath } from "../../../values/path.ts";
import { markedStrings, registerSecrets } from "../../../values/secrets/secret-registry.ts";
import { boolType, stringType } from "../../../values/type.ts";
import { describeUnevaluated, findUnevaluated } from "../../../values/unevaluated-value.ts";
import { isNull, unknownValue, type Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import { ephemeralValueError } from "./ephemeral-values.ts";
import {
  type EvaluatedVariableInput,
  findSubexpression,
  formatInputLocation,
  readInput,
  type VariableInput,
} from "./input-value.ts";
import { anyTypeConstraint, readConstraint, type VariableTypeConstraint } from "./type-constraint.ts";

export interface VariableEvaluationOptions {
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  /** The type constraints, which must include one for every declared variable. */
  readonly constraints: ReadonlyMap<VariableBlock, VariableTypeConstraint>;
  /** How to handle a variable that has neither a value nor a default: report an error, or treat it as unknown. */
  readonly unset: "error" | "unknown";
  /** Receives the raw value of each variable, before type conversion. */
  readonly rawVariables?: Map<string, Value>;
}

/** Returns the type constraint of a variable, including its attribute defaults. Reports an invalid type expression. */
export const readVariableConstraint = (
  { type }: VariableBlock,
  problems: DiagnosticCollector,
): VariableTypeConstraint => (type === undefined ? anyTypeConstraint : readConstraint(type, problems));

/**
 * Determines the values of the root module's variables. Validation rules run later, because they may refer to other
 * variables, locals or resources.
 *
 * @param inputs the variable inputs, in order of increasing precedence
 * @returns a value for every declared variable, marked as sensitive or ephemeral if it is declared that way. An invalid
 *   value is replaced by an unknown value.
 */
export function loadVariables(
  declared: ReadonlyMap<string, VariableBlock>,
  inputs: readonly VariableInput[],
  options: VariableEvaluationOptions,
  problems: DiagnosticCollector,
): ReadonlyMap<string, Value> {
  const given = new Map<string, VariableInput>();
  for (const input of inputs) {
    if (declared.has(input.name)) given.set(input.name, input);
    else reportUndeclared(input, declared.keys(), problems);
  }
  const values = new Map<string, Value>();
  for (const variable of declared.values()) {
    const constraint = options.constraints.get(variable)!;
    const value = variableValue(variable, given.get(variable.name), constraint, options, problems);
    values.set(variable.name, applyVariableMarks(value, variable));
  }
  registerSecrets([...values.values()].flatMap(markedStrings));
  return values;
}

/**
 * Returns the value of a child module's variable, which is the caller's argument or the default, converted to the
 * declared type. The result is marked as sensitive or ephemeral if the variable is declared that way, and is unknown
 * after an error.
 */
export function prepareModuleInput(
  variable: VariableBlock,
  input: EvaluatedVariableInput | undefined,
  {
    constraint,
    functions,
  }: { readonly constraint: VariableTypeConstraint } & Pick<VariableEvaluationOptions, "functions">,
  problems: DiagnosticCollector,
): Value {
  // The compiler has already reported an error if the module call omits a required variable.
  const value = valueOrDefault(variable, input, constraint, { functions, unset: "unknown" }, problems);
  if (variable.ephemeral || !containsMark(value, "ephemeral")) return applyVariableMarks(value, variable);
  problems.report(
    ephemeralValueError(
      `Variable "${variable.name}" of ${input!.source} cannot accept an ephemeral value. Declare the variable with ephemeral = true, or pass a value that is not ephemeral.`,
      input!.rangeOf?.([]) ?? variable.range,
    ),
  );
  return unknownValue(constraint.type);
}

/** Marks a value as sensitive or ephemeral according to the variable's declaration. */
const applyVariableMarks = (value: Value, { sensitive, ephemeral }: VariableBlock): Value =>
  withMarks(value, [
    ...(sensitive ? (["sensitive"] as const) : []),
    ...(ephemeral ? (["ephemeral"] as const) : []),
  ]);

/**
 * Reports that a value was supplied for an undeclared variable. `TF_VAR_` environment variables are ignored because
 * they may be intended for other configurations.
 */
function reportUndeclared(
  input: VariableInput,
  names: Iterable<string>,
  problems: DiagnosticCollector,
): void {
  const { name, source, range } = input;
  if (source.startsWith("TF_VAR_")) return;
  const near = findClosestName(name, names);
  const hint = near === undefined ? "Declare the variable, or remove the value." : suggestName(near);
  const summary = `Value for undeclared variable ${quoted(name)}`;
  // The value may be a secret for another configuration, so the message includes only its location.
  const detail = `${formatInputLocation(input)} sets a variable that is not declared. ${hint}`;
  problems.report(
    range === undefined
      ? errorDiagnostic("undeclared-variable", summary, detail)
      : warningDiagnostic("undeclared-variable", summary, detail),
  );
}

function variableValue(
  variable: VariableBlock,
  input: VariableInput | undefined,
  constraint: VariableTypeConstraint,
  options: VariableEvaluationOptions,
  problems: DiagnosticCollector,
): Value {
  const given = input === undefined ? undefined : readInput(input, variable, constraint.type, problems);
  if (input !== undefined && given === undefined) return unknownValue(constraint.type);
  return valueOrDefault(variable, given, constraint, options, problems);
}

/**
 * Returns the supplied value or the variable's default, converted to the declared type. The result is unknown after an
 * error.
 */
function valueOrDefault(
  variable: VariableBlock,
  input: EvaluatedVariableInput | undefined,
  constraint: VariableTypeConstraint,
  { functions, unset, rawVariables }: Omit<VariableEvaluationOptions, "constraints">,
  problems: DiagnosticCollector,
): Value {
  const pending = unknownValue(constraint.type);
  if (input !== undefined) rawVariables?.set(variable.name, input.value);
  const given = input === undefined ? undefined : convertInput(input, variable, constraint, problems);
  if (input !== undefined && given === undefined) return pending;
  // Passing null to a non-nullable variable selects its default.
  if (given !== undefined && !(isNull(given) && !variable.nullable && variable.default !== undefined)) {
    return checkNullable(given, variable, problems) ? given : pending;
  }
  if (variable.default === undefined && unset === "unknown") return pending;
  if (variable.default === undefined) {
    problems.report(missingValueError(variable));
    return pending;
  }
  const { value, diagnostics } = evaluate(variable.default, createScope({}, functions));
  if (!problems.reportAll(diagnostics)) return pending;
  rawVariables?.set(variable.name, value);
  const fitted = convertInput(
    { value, source: "its default", rangeOf: (path) => findSubexpression(variable.default!, path) },
    variable,
    constraint,
    problems,
  );
  return fitted !== undefined && checkNullable(fitted, variable, problems) ? fitted : pending;
}

/** Returns the error for a root module variable that has neither a value nor a default. */
export const missingValueError = (variable: VariableBlock): Diagnostic =>
  errorDiagnostic(
    "missing-variable-value",
    `No value for variable "${variable.name}"`,
    // Other users of the machine can read a program's arguments, so -var is not suitable for a secret.
    variable.sensitive || variable.ephemeral
      ? `The variable "${variable.name}" has no default value. Set it with the environment variable TF_VAR_${variable.name}, or in a -var-file.`
      : `The variable "${variable.name}" has no default value. Set it with -var '${variable.name}=…', in a -var-file, or with the environment variable TF_VAR_${variable.name}.`,
    { range: variable.range },
  );

function checkNullable(
  value: Value,
  { name, nullable, range }: VariableBlock,
  problems: DiagnosticCollector,
): boolean {
  if (nullable || !isNull(value)) return true;
  problems.report(
    errorDiagnostic(
      "null-variable-value",
      `Variable "${name}" must not be null`,
      "The variable is declared with nullable = false. Set it to a value other than null.",
      {
        range,
      },
    ),
  );
  return false;
}

function convertInput(
  { value, source, rangeOf }: EvaluatedVariableInput,
  { name, range, sensitive, ephemeral }: VariableBlock,
  constraint: VariableTypeConstraint,
  problems: DiagnosticCollector,
): Value | undefined {
  const converted = convert(constraint.withDefaults(value), constraint.type);
  if (!isConversionError(converted)) return converted.value;
  const { path, error } = converted;
  const unevaluated = findUnevaluated(value);
  if (unevaluated !== undefined) {
    problems.report(
      unevaluatedVariableError(describeUnevaluated(unevaluated), { range: rangeOf?.(path) ?? range }),
    );
    return undefined;
  }
  const location = path.length === 0 ? "" : ` at ${formatPath(path)}`;
  const isSecret = sensitive || ephemeral || containsAnyMark(value);
  problems.report(
    errorDiagnostic(
      "invalid-variable-value",
      `Invalid value for variable "${name}"`,
      `The value from ${source} is not valid${location}: ${isSecret ? "it does not match the declared type" : error}.`,
      { range: rangeOf?.(path) ?? range },
    ),
  );
  return undefined;
}

/**
 * Runs a variable's validation rules and reports the failures. Rules whose result is unknown are skipped.
 *
 * @param location the origin of a value that was set outside the configuration, such as `-var`
 */
export function checkVariable(
  { name, validations }: Pick<VariableBlock, "name" | "validations">,
  scope: Scope,
  problems: DiagnosticCollector,
  location?: string,
): void {
  const problem = (range: Diagnostic["range"], detail: string): void => {
    problems.report(
      errorDiagnostic(
        "variable-validation-failed",
        `Validation failed for variable "${name}"`,
        detail,
        range === undefined ? {} : { range },
      ),
    );
  };
  const evaluateOrReport = (expression: Expression): Value | undefined => {
    const { value, diagnostics } = evaluate(expression, scope);
    return problems.reportAll(diagnostics) ? value : undefined;
  };
  for (const { condition, message } of validations) {
    const value = evaluateOrReport(condition);
    if (value === undefined) continue;
    const result = convert(value, boolType);
    if (isConversionError(result) || result.value.data === null) {
      problem(condition, "The validation condition must evaluate to true or false.");
    } else if (result.value.data === false) {
      const text = evaluateOrReport(message);
      const reported = text === undefined ? undefined : convert(text, stringType);
      const shown =
        reported !== undefined &&
        !isConversionError(reported) &&
        !containsAnyMark(reported.value) &&
        typeof reported.value.data === "string"
          ? reported.value.data
          : "The value does not satisfy the validation condition.";
      problem(condition, location === undefined ? shown : `${shown}\n\nThe value was set by ${location}.`);
    }
  }
}
