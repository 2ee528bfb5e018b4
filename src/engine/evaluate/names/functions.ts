/** @module Builds the table of built-in and provider functions that a configuration can call. */

import { resolve } from "node:path";
import type { InventoryAdvice } from "../../../host/inventory/inventory-advice.ts";
import type { ProviderFunction } from "../../../host/inventory/provider-function.ts";
import { callProviderFunction, providerFunctions } from "../../../host/inventory/provider-functions.ts";
import type { FunctionDefinition } from "../../../lang/eval/function-definition.ts";
import { createFunctionTable } from "../../../lang/eval/functions/function-table.ts";
import { isCheckoutUntrusted } from "../../../platform/files/file-access-boundary.ts";
import { jsonText, toJson } from "../../../values/json/json.ts";
import { withMark } from "../../../values/marks.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { dynamicType } from "../../../values/type.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import { wrapTemplateFunction } from "./wrap-template-function.ts";

/** The clock readings for the `plantimestamp()` and `timestamp()` functions. */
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
 * @param decrypts whether functions such as `sops` decrypt files. Otherwise, and always with `-untrusted`, they need no
 *   key and return unknown values for the secrets.
 */
export const createFunctions = (
  directory: string,
  clock: TimeFunctionClock,
  decrypts = true,
  advice?: InventoryAdvice,
): ReadonlyMap<string, FunctionDefinition> =>
  createFunctionTable({
    baseDirectory: resolve(directory),
    provided: providerFunctions.map((one) =>
      one.checkTemplate !== undefined
        ? wrapTemplateFunction(one, resolve(directory))
        : wrapProviderFunction(one, resolve(directory), decrypts && !isCheckoutUntrusted(), advice),
    ),
    ...clock,
  });

/**
 * Wraps a provider function so that its results are cached by argument. Without the cache, a step that calls an
 * inventory function would re-read the inventory files for every host.
 */
function wrapProviderFunction(
  providerFunction: ProviderFunction,
  directory: string,
  decrypts: boolean,
  advice: InventoryAdvice | undefined,
): FunctionDefinition {
  const results = new Map<string, ReturnType<typeof callProviderFunction>>();
  return {
    ...providerFunction,
    name: `provider::conn3x::${providerFunction.name}`,
    returnType: dynamicType,
    call(args) {
      const key = args.every(isWhollyKnown)
        ? jsonText(args.map((arg) => toJson(arg, dynamicType)))
        : args.map(valueKey).join();
      const result = results.getOrInsertComputed(key, () =>
        callProviderFunction(providerFunction, args, directory, decrypts, advice),
      );
      if ("error" in result) return advice?.readSummary ? { ...result, summary: advice.readSummary } : result;
      return providerFunction.preview === undefined ? result : withMark(result, "sensitive");
    },
  };
}
