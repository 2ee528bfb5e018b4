/**
 * @module Calls the provider functions that render templates. Every host's call can receive the same map of all hosts,
 * so the usual search for unknown and sensitive values would take quadratic time. This wrapper searches a large map once.
 */

import type { ProviderFunction } from "../../../host/inventory/provider-function.ts";
import { callProviderFunction } from "../../../host/inventory/provider-functions.ts";
import { type FunctionDefinition, functionError } from "../../../lang/eval/function-definition.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { withMarks } from "../../../values/marks.ts";
import { memoize, minMemoizedEntries } from "../../../values/memoize.ts";
import { children } from "../../../values/nested-values.ts";
import { collectStrings, registerSecrets } from "../../../values/secrets/secret-registry.ts";
import { dynamicType } from "../../../values/type.ts";
import { isUnknown, unknownValue, type Value, type ValueMark } from "../../../values/value.ts";

/** The marks in some values at any depth, and `unknown` if any part is unknown. */
type Properties = Set<ValueMark | "unknown">;

/** Inspects values, and registers their secrets so that they are masked in output. */
function inspect(values: Iterable<Value>, found: Properties = new Set()): Properties {
  for (const value of values) {
    const { data, marks } = value;
    if (isUnknown(value)) found.add("unknown");
    for (const mark of marks ?? []) found.add(mark);
    if (marks?.size) registerSecrets(collectStrings(value));
    if (!isEntries(data) || data.size < minMemoizedEntries) inspect(children(value), found);
    else for (const property of inspectLargeMap(data)) found.add(property);
  }
  return found;
}

const inspectLargeMap = memoize((data: ReadonlyMap<string, Value>) => inspect(data.values()));

/**
 * Returns the definition of `jinja` or `jinja_value`. As in OpenTofu, the result has the marks of all arguments. Errors
 * are shown even then, because they do not quote the values of variables.
 */
export function wrapTemplateFunction(definition: ProviderFunction, directory: string): FunctionDefinition {
  const handlesValues = { allowMarked: true, allowUnknown: true } as const;
  return {
    name: `provider::conn3x::${definition.name}`,
    params: definition.params.map((parameter) => ({ ...parameter, ...handlesValues })),
    variadic: { ...definition.variadic!, ...handlesValues },
    returnType: dynamicType,
    divide: (args) => definition.divideTemplate?.(args, directory),
    call(args) {
      const properties = inspect(args);
      const marks = [...properties].filter((property) => property !== "unknown");
      const [template] = args as readonly [Value];
      const unknown = withMarks(unknownValue(dynamicType), marks);
      if (isUnknown(template)) return unknown;
      // Checking the syntax lets `validate` report errors although the hosts or facts are not known.
      const check: ProviderFunction["call"] = ([text]) =>
        definition.checkTemplate!(String(text), directory) ?? null;
      const isKnown = !properties.has("unknown");
      const result = isKnown
        ? callProviderFunction(definition, args, directory, false)
        : callProviderFunction({ ...definition, call: check }, [template], directory, false);
      if (!("error" in result)) return isKnown ? withMarks(result, marks) : unknown;
      return template.marks?.size
        ? functionError("the reason is not shown, because the template is sensitive or ephemeral", 0)
        : result;
    },
  };
}
