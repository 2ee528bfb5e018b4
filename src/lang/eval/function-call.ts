/**
 * @module Evaluates function calls. Arguments are counted, expanded and converted here, and null, unknown and sensitive
 * values are handled centrally, so each function only receives values that its parameters allow.
 */

import { isEmbeddedEngineLimit } from "../../diagnostics/embedded-engine-limit.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { isUnevaluatedVariableError } from "../../diagnostics/unevaluated-variable.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { unmark, unmarkDeep, withMarks } from "../../values/marks.ts";
import { isElements, isWhollyKnown } from "../../values/nested-values.ts";
import { formatPath, isWithinPath } from "../../values/path.ts";
import { withDivision } from "../../values/secrets/division.ts";
import { markedStrings, registerPublicHost, registerSecrets } from "../../values/secrets/secret-registry.ts";
import type { Type } from "../../values/type.ts";
import { findUnevaluated, unevaluatedKey } from "../../values/unevaluated-value.ts";
import { isNull, isUnknown, unknownValue, type Value, type ValueMark } from "../../values/value.ts";
import type { Expression, FunctionCall } from "../hcl/syntax-tree.ts";
import {
  describeRangeError,
  dynamicUnknown,
  type Evaluator,
  maximumItems,
  reportFailure,
} from "./evaluator.ts";
import {
  type EagerFunction,
  type EvaluationResult,
  type FunctionError,
  type FunctionParameter,
  functionError,
  isFunctionError,
  type LazyFunction,
} from "./function-definition.ts";
import { evaluateOperand, findUnevaluatedArgument, reportUnevaluated } from "./unevaluated-operands.ts";

/** An evaluated argument and its source range. */
interface EvaluatedArgument {
  readonly value: Value;
  readonly range: SourceRange;
}

/**
 * Evaluates a function call. Reports an error and returns an unknown value if the function does not exist, an argument
 * is invalid or the call fails.
 */
export function evaluateCall(call: FunctionCall, evaluator: Evaluator): Value {
  if (isCertainFallback(call, evaluator)) return evaluator.evaluate(call.args[1]!);
  const definition = evaluator.scope.functions.get(call.name.replace(/^core::/, ""));
  if (definition === undefined) {
    call.args.forEach(evaluator.evaluate);
    return reportUnknownFunction(call, evaluator);
  }
  if ("callLazily" in definition) return callLazily(definition, call, evaluator);
  const expanded = evaluateArguments(call, evaluator);
  if ("unknown" in expanded) return withMarks(dynamicUnknown, expanded.unknown.marks ?? []);
  if (!checkArgumentCount(definition, expanded.args.length, call, evaluator)) return dynamicUnknown;
  const convertedArgs = convertArguments(definition, expanded.args, call.name, evaluator);
  return convertedArgs === undefined
    ? dynamicUnknown
    : callAndPropagateMarks(definition, convertedArgs, expanded.args, call, evaluator);
}

/**
 * Recognises `try(host.port, null)` for an element of a `for` that lacks the attribute. Computed hosts are normalised with
 * one such call for each setting, and building the discarded errors would take most of the time.
 */
function isCertainFallback({ name, args, expandFinal }: FunctionCall, { scope }: Evaluator): boolean {
  if (name !== "try" || args.length !== 2 || expandFinal) return false;
  const [access, fallback] = args as readonly [Expression, Expression];
  if (access.kind !== "attributeAccess" || access.object.kind !== "variable" || fallback.kind !== "keyword")
    return false;
  const type = scope.functions.has(name) ? scope.lookupBound?.(access.object.name)?.type : undefined;
  if (type?.kind !== "object") return type?.kind === "string";
  return !Object.hasOwn(type.attributes, access.name) && !Object.hasOwn(type.attributes, unevaluatedKey);
}

function reportUnknownFunction(call: FunctionCall, evaluator: Evaluator): Value {
  const { functions } = evaluator.scope;
  const detail =
    call.name.includes("::") && !call.name.startsWith("provider::conn3x::")
      ? `There is no function named "${call.name}". Functions of other providers cannot be called here.`
      : `There is no function named "${call.name}".${didYouMean(call.name, functions.keys())}`;
  return reportFailure(evaluator, call.nameRange, "unknown-function", "Call to unknown function", detail);
}

function callLazily(definition: LazyFunction, call: FunctionCall, evaluator: Evaluator): Value {
  const fixedArgs = call.expandFinal ? call.args.slice(0, -1) : call.args;
  const args = fixedArgs.map(
    (expression) => () =>
      call.catchesUnevaluated
        ? evaluator.tryEvaluate(expression)
        : evaluateLazyArgument(expression, evaluator),
  );
  if (call.expandFinal) {
    const expanded = expandFinal(call.args.at(-1)!, evaluator);
    if ("unknown" in expanded) return withMarks(dynamicUnknown, expanded.unknown.marks ?? []);
    args.push(
      ...expanded.args.map(({ value }) => () => ({ value, diagnostics: [] })),
    );
  }
  const result = definition.callLazily(args);
  return isFunctionError(result) ? reportFunctionError(result, [], call.name, call, evaluator) : result;
}

/**
 * Evaluates an argument of `try` or `can`. They must not treat an unevaluated inventory variable as a missing one, or
 * show the analyzers a fallback that an external engine would not use.
 */
function evaluateLazyArgument(expression: Expression, evaluator: Evaluator): EvaluationResult {
  const result = evaluator.tryEvaluate(expression);
  const uncatchable = result.diagnostics.find(
    (one) => isUnevaluatedVariableError(one) || isEmbeddedEngineLimit(one),
  );
  if (uncatchable === undefined) return result;
  evaluator.report(uncatchable);
  return { value: dynamicUnknown, diagnostics: [] };
}

type ExpandedArguments = { readonly args: readonly EvaluatedArgument[] } | { readonly unknown: Value };

/**
 * Evaluates the arguments of a call, and expands the last one if `...` follows it. Returns `unknown` if that argument
 * cannot be expanded.
 */
function evaluateArguments(call: FunctionCall, evaluator: Evaluator): ExpandedArguments {
  const fixedArgs = call.expandFinal ? call.args.slice(0, -1) : call.args;
  const args = fixedArgs.map(
    (expression): EvaluatedArgument => ({ value: evaluator.evaluate(expression), range: expression }),
  );
  if (!call.expandFinal) return { args };
  const expanded = expandFinal(call.args.at(-1)!, evaluator);
  return "unknown" in expanded ? expanded : { args: [...args, ...expanded.args] };
}

/**
 * Expands `expression...` into one argument per element. If the collection is sensitive or ephemeral, so is each
 * argument.
 */
function expandFinal(expression: Expression, evaluator: Evaluator): ExpandedArguments {
  const value = evaluateOperand(expression, evaluator);
  const { type, data } = value;
  const invalid = (problem: string): ExpandedArguments => {
    const detail = `The expanding argument (indicated by ...) must ${problem}.`;
    return {
      unknown: reportFailure(
        evaluator,
        expression,
        "invalid-expanding-argument",
        "Invalid expanding argument value",
        detail,
      ),
    };
  };
  if (data === null) return invalid("not be null");
  if (type.kind === "dynamic") return { unknown: value };
  if (type.kind !== "tuple" && type.kind !== "list" && type.kind !== "set") {
    return invalid("be of a tuple, list, or set type");
  }
  if (!isElements(data)) return { unknown: value };
  return {
    args: data.map((element) => ({ value: withMarks(element, value.marks ?? []), range: expression })),
  };
}

function checkArgumentCount(
  definition: EagerFunction,
  count: number,
  call: FunctionCall,
  evaluator: Evaluator,
): boolean {
  const { params, variadic } = definition;
  if (count < params.length) {
    const expected = variadic === undefined ? `${params.length}` : `at least ${params.length}`;
    const detail = `Function "${call.name}" expects ${expected} argument(s). Missing value for "${params[count]!.name}".`;
    reportFailure(evaluator, call, "too-few-function-arguments", "Not enough function arguments", detail);
    return false;
  }
  if (count > params.length && variadic === undefined) {
    const detail = `Function "${call.name}" expects only ${params.length} argument(s).`;
    reportFailure(
      evaluator,
      call.args[params.length] ?? call,
      "too-many-function-arguments",
      "Too many function arguments",
      detail,
    );
    return false;
  }
  return true;
}

function getParameter(definition: EagerFunction, index: number): FunctionParameter {
  return definition.params[index] ?? definition.variadic!;
}

/**
 * Converts each argument to the type of its parameter. Reports an error and returns undefined if any argument is
 * invalid.
 */
function convertArguments(
  definition: EagerFunction,
  args: readonly EvaluatedArgument[],
  name: string,
  evaluator: Evaluator,
): readonly Value[] | undefined {
  let allValid = true;
  const converted = args.map(({ value, range }, i) => {
    const parameter = getParameter(definition, i);
    const conversion = convert(value, parameter.type);
    const unevaluated = isConversionError(conversion)
      ? findUnevaluated(value)
      : findUnevaluatedArgument(definition.name, i, value);
    if (unevaluated !== undefined) {
      allValid = false;
      return reportUnevaluated(unevaluated, range, evaluator);
    }
    const error = isConversionError(conversion)
      ? withPath(conversion.error, formatPath(conversion.path))
      : isNull(conversion.value) && !parameter.allowNull
        ? "argument must not be null"
        : undefined;
    if (error === undefined && !isConversionError(conversion)) return conversion.value;
    reportFailure(
      evaluator,
      range,
      "invalid-function-argument",
      "Invalid function argument",
      `Invalid value for "${parameter.name}" parameter: ${error}.`,
    );
    allValid = false;
    return value;
  });
  return allValid && name !== "" ? converted : undefined;
}

function withPath(error: string, path: string): string {
  return path === "" ? error : `element ${path}: ${error}`;
}

function callAndPropagateMarks(
  definition: EagerFunction,
  values: readonly Value[],
  args: readonly EvaluatedArgument[],
  call: FunctionCall,
  evaluator: Evaluator,
): Value {
  const marks = new Set<ValueMark>();
  let mayQuoteMarked = evaluator.secret;
  const plain = values.map((value, i) => {
    const { allowMarked, neverQuoted = [], absorbsMarks } = getParameter(definition, i);
    if (allowMarked === true) return value;
    if (allowMarked === "inside") {
      for (const mark of value.marks ?? []) marks.add(mark);
      mayQuoteMarked ||= (value.marks?.size ?? 0) > 0;
      return unmark(value);
    }
    const { value: unmarked, paths } = unmarkDeep(value);
    const quotable = paths.filter(({ path }) => !neverQuoted.some((part) => isWithinPath(path, part)));
    for (const found of absorbsMarks ? quotable : paths) for (const mark of found.marks) marks.add(mark);
    mayQuoteMarked ||= quotable.length > 0;
    return unmarked;
  });
  const result = callIfKnown(definition, plain);
  if (isFunctionError(result)) {
    return reportFunctionError(
      mayQuoteMarked ? redactError(result) : result,
      args,
      call.name,
      call,
      evaluator,
    );
  }
  const marked = withMarks(result, marks);
  const { data } = marked;
  if (!marked.marks?.size || typeof data !== "string") return marked;
  // A function such as `format` or `jsonencode` embeds a secret in its result, and a program may print it on its own.
  // Skip functions such as `lookup`, which only select an element, because scanning a large map on every call would be slow.
  if (!definition.params[0]?.allowMarked) {
    registerSecrets(values.flatMap(markedStrings));
    registerPublicHost(data, values);
  }
  return withDivision(marked, definition.divide?.(values));
}

/** Replaces the message of a function error with a generic one, because the original may quote a sensitive argument. */
function redactError({ argument }: FunctionError): FunctionError {
  return functionError("the reason is not shown, because an argument is sensitive or ephemeral", argument);
}

/**
 * Calls a function, unless an argument is unknown and the function does not accept unknown values. In that case the
 * result is unknown.
 */
function callIfKnown(definition: EagerFunction, args: readonly Value[]): Value | FunctionError {
  const type =
    typeof definition.returnType === "function" ? definition.returnType(args) : definition.returnType;
  if (isFunctionError(type)) return type;
  const hasUnknownArgument = args.some((value, i) => {
    const { allowUnknown } = getParameter(definition, i);
    if (allowUnknown === true) return false;
    return allowUnknown === "inside" ? isUnknown(value) : !isWhollyKnown(value);
  });
  if (!hasUnknownArgument) return callWithSizeLimit(definition, args);
  return unknownValue(type, isPrimitive(type) ? { notNull: true } : undefined);
}

function callWithSizeLimit(definition: EagerFunction, args: readonly Value[]): Value | FunctionError {
  try {
    const result = definition.call(args);
    const isTooLong =
      !isFunctionError(result) && Array.isArray(result.data) && result.data.length > maximumItems;
    return isTooLong ? functionError(`the result has more than ${maximumItems} elements`) : result;
  } catch (error) {
    if (error instanceof RangeError) return functionError(describeRangeError(error));
    throw error;
  }
}

function isPrimitive(type: Type): boolean {
  return type.kind === "string" || type.kind === "number" || type.kind === "bool";
}

function reportFunctionError(
  { error, argument, isUnsupported, summary }: FunctionError,
  args: readonly EvaluatedArgument[],
  name: string,
  call: FunctionCall,
  evaluator: Evaluator,
): Value {
  if (summary !== undefined)
    return reportFailure(evaluator, call, "function-call-failed", summary, `${error}.`);
  const failure = `Call to function "${name}" failed: ${error}.`;
  if (isUnsupported)
    return reportFailure(evaluator, call, "unsupported-feature", "Error in function call", failure);
  const definition = evaluator.scope.functions.get(name.replace(/^core::/, ""));
  const invalidArgument = argument === undefined ? undefined : args[argument];
  if (invalidArgument === undefined || definition === undefined || "callLazily" in definition) {
    return reportFailure(evaluator, call, "function-call-failed", "Error in function call", failure);
  }
  const parameter = getParameter(definition, argument!);
  const detail = `Invalid value for "${parameter.name}" parameter: ${error}.`;
  return reportFailure(
    evaluator,
    invalidArgument.range,
    "invalid-function-argument",
    "Invalid function argument",
    detail,
  );
}
