/**
 * @module The language's functions, for a configuration.
 */
import { resolve } from "node:path";
import {
  callProviderFunction,
  type ProviderFunction,
  providerFunctions,
} from "../../../host/inventory/functions.ts";
import type { FunctionDefinition } from "../../../lang/eval/function-definition.ts";
import { createFunctionTable } from "../../../lang/eval/functions/table.ts";
import { jsonText, toJson } from "../../../values/json/json.ts";
import { dynamicType } from "../../../values/type.ts";

export interface FunctionClock {
  readonly planTime: Date;
  /** While applying. Without it, so while planning, what is different each time (`timestamp`, `uuid`) is unknown. */
  readonly now?: Date;
}

/** @param directory that relative file names start from */
export const functionsFor = (
  directory: string,
  clock: FunctionClock,
): ReadonlyMap<string, FunctionDefinition> =>
  createFunctionTable({
    baseDirectory: resolve(directory),
    provided: providerFunctions.map((one) => provided(one, resolve(directory))),
    ...clock,
  });

/** Results are kept: a call in a step is evaluated for each host, and reads the files of all hosts. */
function provided(called: ProviderFunction, directory: string): FunctionDefinition {
  const results = new Map<string, ReturnType<typeof callProviderFunction>>();
  return {
    ...called,
    name: `provider::conn3x::${called.name}`,
    returnType: dynamicType,
    call(args) {
      const key = jsonText(args.map((arg) => toJson(arg, dynamicType)));
      const result = results.get(key) ?? callProviderFunction(called, args, directory);
      results.set(key, result);
      return result;
    },
  };
}
