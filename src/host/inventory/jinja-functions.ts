/** @module Defines the provider functions `jinja` and `jinja_value`. */

import { isAbsolute, relative, resolve } from "node:path";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import {
  divideTemplateFile,
  evaluateString,
  type JinjaData,
  JinjaError,
  type JinjaLocation,
  type JinjaOptions,
  omit,
  renderTemplateFile,
  scanString,
  scanTemplateFile,
} from "../../lang/jinja/index.ts";
import { expandHome } from "../../platform/files/expand-home.ts";
import { markEntries } from "../../values/marks.ts";
import { isPlainObject, type Plain, toPlain } from "../../values/plain-data.ts";
import { dynamicType, stringType } from "../../values/type.ts";
import type { Division, Value } from "../../values/value.ts";
import { HostScope } from "./ansible-context/host-scope.ts";
import { hiddenVariables } from "./ansible-context/variable-names.ts";
import { withholdSecrets } from "./ansible-context/withhold-secrets.ts";
import { InventoryError } from "./inventory-error.ts";
import type { ProviderFunction, ProviderFunctionParameter } from "./provider-function.ts";

const variablesParameter: ProviderFunctionParameter = {
  name: "variables",
  type: dynamicType,
  description: "An object with the variables. They take precedence over all other variables.",
};

const optionsParameter: ProviderFunctionParameter = {
  name: "options",
  type: dynamicType,
  description: "An object with the options that the description of `jinja` lists.",
};

/** The location of the argument of `jinja_value` in error messages. */
const stringOrigin: JinjaLocation = { file: "<string>", line: 1 };

export const jinjaFunctions: readonly ProviderFunction[] = [
  {
    name: "jinja",
    description:
      "Renders a Jinja template as Ansible's `template` module does, and returns the text. The result is sensitive if any argument contains a sensitive value. In a circuit, use the `template` step, which passes only the values that the template needs. The options are:\n\n- `host` is an object with any of `name`, `address`, `port`, `user`, `groups`, `vars` and `facts`. It provides `inventory_hostname`, `group_names`, the host's variables and `ansible_facts`.\n- `hosts` is a map of such objects, for example `circuit.NAME.hosts` or the result of `ansible_inventory`. It provides `groups` and `hostvars`.\n- `play_hosts` is another such map. It provides `ansible_play_hosts` and further facts for `hostvars`.\n- `search_path` lists the directories from which the template can read files, in addition to its own.\n- `optional` lists the variables that count as not set if they are null.\n- `trim_blocks` and `lstrip_blocks` control whitespace as in Ansible.",
    example: `locals {
  motd = provider::conn3x::jinja("\${path.module}/motd.j2", { owner = "operations" })
}`,
    params: [
      { name: "path", type: stringType, description: "The path of the template." },
      variablesParameter,
    ],
    variadic: optionsParameter,
    call([path, ...rest], directory) {
      const file = locate(String(path), directory);
      const text = renderTemplateFile(file, parseArguments(rest, directory));
      if (text === text.normalize("NFC")) return text;
      const reason =
        "The result has characters that HCL would change to Unicode Normalization Form C. Replace combining accents with precomposed characters.";
      throw new JinjaError("unsupported", reason, { file, line: 1 });
    },
    divideTemplate: divideResult,
    checkTemplate: (path, directory) => void scanTemplateFile(locate(path, directory)),
  },
  {
    name: "jinja_value",
    description:
      "Evaluates a string with Jinja expressions as Ansible evaluates a variable. A string that consists of one expression returns the value of that expression, such as a list or a number, and `omit` returns null. The result is an HCL value, so the keys of its dictionaries are sorted strings, and `1.0` becomes `1` unless the variable `conn3x_floats` is set.",
    example: `locals {
  settings = provider::conn3x::jinja_value("{{ a | combine(b, recursive=true) }}", { a = { port = 80 }, b = { tls = true } })
}`,
    params: [
      { name: "string", type: stringType, description: "The string to evaluate." },
      variablesParameter,
    ],
    variadic: optionsParameter,
    call([source, ...rest], directory) {
      const result = evaluateString(String(source), {
        ...parseArguments(rest, directory),
        origin: stringOrigin,
      });
      const keepsFloats = Object.hasOwn(rest[0] as object, hiddenVariables.floats);
      return result === omit ? null : convertResult(result as JinjaData, keepsFloats);
    },
    checkTemplate: (source) => void scanString(source, { origin: stringOrigin }),
  },
];

/** Divides the result of `jinja`. If the template fails without its secrets, the whole result is a secret. */
function divideResult(
  [path, variables, ...options]: readonly Value[],
  directory: string,
): Division | undefined {
  if ([path!, ...options].some(({ marks }) => marks?.size)) return undefined;
  const args = [markEntries(variables!), ...options];
  try {
    return divideTemplateFile(
      locate(String(path!.data), directory),
      parseArguments(args.map(toPlain), directory),
      parseArguments(args.map(withholdSecrets), directory).variables,
    );
  } catch (error) {
    if (error instanceof JinjaError || error instanceof InventoryError) return undefined;
    throw error;
  }
}

/** Resolves a path against a directory. A relative path stays relative, so that messages show it as it was written. */
function locate(path: string, directory: string): string {
  const expanded = expandHome(path);
  return isAbsolute(expanded) ? expanded : relative(".", resolve(directory, expanded)) || ".";
}

function convertResult(data: JinjaData, keepsFloats: boolean): Plain {
  if (Array.isArray(data)) return data.map((item) => convertResult(item, keepsFloats));
  if (data instanceof Map)
    return Object.fromEntries(
      [...data].map(([key, value]) => [String(key), convertResult(value, keepsFloats)]),
    );
  if (keepsFloats && Number.isSafeInteger(data)) return `${data}.0`;
  if (typeof data !== "number" || Number.isFinite(data)) return data;
  throw new JinjaError("unsupported", "The result contains a number that is not finite.", stringOrigin);
}

const optionNames = [
  "host",
  "hosts",
  "play_hosts",
  "search_path",
  "optional",
  "trim_blocks",
  "lstrip_blocks",
];

const isStringList = (value: Plain): value is readonly string[] =>
  Array.isArray(value) && value.every((item) => typeof item === "string");

function parseArguments(
  [variables, options = {}, ...more]: readonly Plain[],
  directory: string,
): JinjaOptions {
  if (!isPlainObject(variables))
    throw new InventoryError("the variables must be an object, such as { port = 80 }");
  if (!isPlainObject(options) || more.length > 0)
    throw new InventoryError('the options must be a single object, such as { optional = ["port"] }');
  const unknown = Object.keys(options).find((name) => !optionNames.includes(name));
  if (unknown !== undefined)
    throw new InventoryError(
      `unsupported option "${unknown}".${didYouMean(unknown, optionNames)} The supported options are ${optionNames.join(", ")}`,
    );
  const read = <T extends Plain>(name: string, isValid: (value: Plain) => value is T, expected: string) => {
    const value = options[name] ?? undefined;
    if (value === undefined || isValid(value)) return value;
    throw new InventoryError(`${name} must be ${expected}`);
  };
  const readList = (name: string) => read(name, isStringList, "a list of strings") ?? [];
  const readFlag = (name: string) => read(name, (value) => typeof value === "boolean", "true or false");
  const searchPath = readList("search_path").map((path) => locate(path, directory));
  const scope = new HostScope({
    variables,
    optional: readList("optional"),
    host: read("host", isPlainObject, "an object"),
    hosts: read("hosts", isPlainObject, "a map of hosts"),
    playHosts: read("play_hosts", isPlainObject, "a map of hosts"),
    searchPath,
  });
  const syntax = {
    trim_blocks: readFlag("trim_blocks") ?? true,
    lstrip_blocks: readFlag("lstrip_blocks") ?? false,
  };
  return { variables: scope.resolve, searchPath, syntax };
}
