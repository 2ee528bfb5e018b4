/** @module Builds the table of all functions in the expression language. */
import { randomUUID } from "node:crypto";
import { dynamicType, stringType } from "../../../values/type.ts";
import { stringValue, unknownValue } from "../../../values/value.ts";
import { type FunctionDefinition, functionError } from "../function-definition.ts";
import { parameter } from "./arguments.ts";
import { conversionFunctions } from "./conversion.ts";
import { encodingFunctions } from "./encoding.ts";
import { fileFunctions } from "./files.ts";
import { formatFunctions } from "./format.ts";
import { hashFunctions } from "./hashes.ts";
import { listSearchFunctions } from "./list-search.ts";
import { listFunctions } from "./lists.ts";
import { mapFunctions } from "./maps.ts";
import { networkFunctions } from "./network.ts";
import { numberFunctions } from "./numbers.ts";
import { regexFunctions } from "./regex.ts";
import { sensitivityFunctions } from "./sensitivity.ts";
import { setFunctions } from "./sets.ts";
import { stringFunctions } from "./strings.ts";
import { templateFunctions } from "./templates.ts";
import { type TimestampFunctionClock, timeFunctions } from "./time.ts";
import { errorFunctions } from "./try-and-can.ts";
import { yamlFunctions } from "./yaml.ts";

export interface FunctionTableOptions extends TimestampFunctionClock {
  /** The absolute directory against which functions such as `file` resolve relative paths. */
  readonly baseDirectory: string;
  /** Additional provider-defined functions, with fully qualified names such as `provider::conn3x::NAME`. */
  readonly provided?: readonly FunctionDefinition[];
}

/**
 * Creates the table of OpenTofu's built-in functions, keyed by name. If `now` is undefined, as it is during planning,
 * `uuid` and `timestamp` return unknown values.
 */
export function createFunctionTable(options: FunctionTableOptions): ReadonlyMap<string, FunctionDefinition> {
  const table = new Map<string, FunctionDefinition>();
  const families: readonly (readonly FunctionDefinition[])[] = [
    conversionFunctions,
    encodingFunctions,
    errorFunctions,
    fileFunctions(options.baseDirectory),
    formatFunctions,
    hashFunctions,
    listFunctions,
    listSearchFunctions,
    mapFunctions,
    networkFunctions,
    numberFunctions,
    regexFunctions,
    sensitivityFunctions,
    setFunctions,
    stringFunctions,
    templateFunctions(options.baseDirectory, () => table),
    timeFunctions(options),
    yamlFunctions,
    [uuid(options)],
    unsupportedFunctions,
    options.provided ?? [],
  ];
  for (const definition of families.flat()) table.set(definition.name, definition);
  return table;
}

function uuid({ now }: TimestampFunctionClock): FunctionDefinition {
  return {
    name: "uuid",
    params: [],
    returnType: stringType,
    call: () => (now === undefined ? unknownValue(stringType, { notNull: true }) : stringValue(randomUUID())),
  };
}

/**
 * The OpenTofu functions that Conn3x deliberately does not support, mapped to the reason shown in the error message.
 */
const unsupportedReasons: Readonly<Record<string, string>> = {
  bcrypt:
    "it returns a different result on each call, so every plan would show a change; hash the password once and store the hash in a variable",
  rsadecrypt: "decrypted keys should not be part of a configuration; use a key file or an SSH agent instead",
};

const unsupportedFunctions = Object.entries(unsupportedReasons).map(
  ([name, reason]): FunctionDefinition => ({
    name,
    params: [],
    variadic: parameter("args", dynamicType, { allowNull: true, allowUnknown: true }),
    returnType: stringType,
    call: () => ({ ...functionError(`this function is not available: ${reason}`), isUnsupported: true }),
  }),
);
