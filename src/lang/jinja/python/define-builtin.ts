import { fail } from "./marker.ts";
import type { Builtin, Keywords, Value } from "./value.ts";

export type BuiltinTable = Readonly<Record<string, Builtin>>;

export const noKeywords: Keywords = new Map();

/**
 * Defines a function that accepts positional and keyword arguments, as a Python function does.
 * @param signature the names of the parameters, separated by spaces. A name that ends with `?` is optional, and the
 *   implementation must give it a default value.
 */
export function defineBuiltin(signature: string, implementation: (...args: Value[]) => Value): Builtin {
  let parameters: string[] | undefined;
  return (args, keywords) => {
    parameters ??= signature.split(" ").filter(Boolean);
    return implementation(...(bindArguments(parameters, args, keywords) as Value[]));
  };
}

/** Returns the arguments in the order of the parameters, with `undefined` for an omitted optional one. */
export function bindArguments(
  parameters: readonly string[],
  args: readonly Value[],
  keywords: Keywords,
): (Value | undefined)[] {
  if (args.length > parameters.length) fail("There are too many arguments.");
  const values: (Value | undefined)[] = [...args];
  for (const [name, value] of keywords) {
    const index = Math.max(parameters.indexOf(name), parameters.indexOf(`${name}?`));
    if (index < args.length) {
      const names = parameters.slice(args.length).join(", ").replaceAll("?", "");
      fail(`A keyword argument is unsupported or repeated.${names && ` The supported ones are: ${names}.`}`);
    }
    values[index] = value;
  }
  const missing = parameters.find((name, index) => values[index] === undefined && !name.endsWith("?"));
  return missing ? fail(`The argument "${missing}" is missing.`) : values;
}

/** Returns an entry of a table. Names come from templates, so inherited properties must not be found. */
export const findBuiltin = <T>(table: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined;
