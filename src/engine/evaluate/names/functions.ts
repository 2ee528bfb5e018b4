/** @module Builds the table of built-in and provider functions that a configuration can call. */
import { resolve } from "node:path";
import {
  callProviderFunction,
  type ProviderFunction,
  providerFunctions,
} from "../../../host/inventory/provider-functions.ts";
import type { FunctionDefinition } from "../../../lang/eval/function-definition.ts";
import { createFunctionTable } from "../../../lang/eval/functions/function-table.ts";
import { jsonText, toJson } from "../../../values/json/json.ts";
import { dynamicType } from "../../../values/type.ts";

/** The times that time-dependent functions return. */
export interface TimeFunctionClock {
  readonly planTime: Date;
  /**
   * The current time, which is set only during apply. During planning, impure functions such as `timestamp` and `uuid`
   * return unknown values.
   */
  readonly now?: Date;
}

/**
 * Creates the function table for a configuration.
 *
 * @param directory the base directory for relative file names
 */
export const createFunctions = (
  directory: string,
  clock: TimeFunctionClock,
): ReadonlyMap<string, FunctionDefinition> =>
  createFunctionTable({
    baseDirectory: resolve(directory),
    provided: providerFunctions.map((one) => wrapProviderFunction(one, resolve(directory))),
    ...clock,
  });

/**
 * Wraps a provider function and memoizes it. Otherwise a call in a step would re-read all inventory files once per
 * host.
 */
function wrapProviderFunction(providerFunction: ProviderFunction, directory: string): FunctionDefinition {
  const results = new Map<string, ReturnType<typeof callProviderFunction>>();
  return {
    ...providerFunction,
    name: `provider::conn3x::${providerFunction.name}`,
    returnType: dynamicType,
    call(args) {
      const key = jsonText(args.map((arg) => toJson(arg, dynamicType)));
      const result = results.get(key) ?? callProviderFunction(providerFunction, args, directory);
      results.set(key, result);
      return result;
    },
  };
}
