/** @module The global functions that do not depend on the variables or the search path. */
import { reserveList, spend } from "../python/budget.ts";
import { collectEntries } from "../python/container-methods.ts";
import { defineBuiltin } from "../python/define-builtin.ts";
import { fail, failUnsupported, Marker } from "../python/marker.ts";
import {
  asInteger,
  createDict,
  createFunction,
  type Dict,
  omit,
  PythonObject,
  Range,
  type Value,
} from "../python/value.ts";

/** The result of `namespace()`, whose attributes `set` can assign. */
export class Namespace extends PythonObject {
  readonly attributes: Dict;

  constructor(attributes: Dict) {
    super("Namespace", (name) => (name.startsWith("_") ? undefined : attributes.get(name)));
    this.attributes = attributes;
  }
}

/** Returns the integers of Python's `range(start, stop, step)`. */
export function listRange(start: bigint, stop: bigint, step: bigint): bigint[] {
  if (step === 0n) fail("The step of a range cannot be zero.");
  const length = Math.max(Number((stop - start + step - (step > 0n ? 1n : -1n)) / step), 0);
  reserveList(length);
  spend(length * 4);
  return Array.from({ length }, (_, i) => start + BigInt(i) * step);
}

function createCycler(items: readonly Value[]): Value {
  if (items.length === 0) fail("There is nothing to cycle.");
  let position = 0;
  const reset = (): Value => {
    position = 0;
    return null;
  };
  return new PythonObject("Cycler", (name) => {
    if (name === "next") return createFunction(() => items[position++ % items.length]!);
    if (name === "reset") return createFunction(reset);
    return name === "current" ? items[position % items.length] : undefined;
  });
}

export const globals: Readonly<Record<string, Value>> = {
  cycler: createFunction(createCycler),
  dict: createFunction((args, keywords) => createDict(collectEntries(args, keywords))),
  joiner: createFunction(
    defineBuiltin("sep?", (separator = ", ") => {
      let calls = 0;
      return createFunction(() => (calls++ === 0 ? "" : separator));
    }),
  ),
  lipsum: createFunction(() => failUnsupported('The random function "lipsum"')),
  namespace: createFunction((args, keywords) => new Namespace(createDict(collectEntries(args, keywords)))),
  now: createFunction(() =>
    failUnsupported('The function "now"', "Its result would change with every plan."),
  ),
  omit,
  range: createFunction(
    defineBuiltin("start stop? step?", (first, second?: Value, step = 1n) => {
      const [start, stop] = second === undefined ? [0n, first] : [first, second];
      return Range.from(listRange(asInteger(start), asInteger(stop), asInteger(step)));
    }),
  ),
  undef: createFunction(
    () => new Marker("undefined", 'A variable that is set to "undef()" must be overridden.'),
  ),
};

/** The functions that run a lookup. */
export const lookupFunctions: readonly string[] = ["lookup", "query", "q"];

/** Returns whether a name has a value even if no variable has the name. */
export const isGlobal = (name: string): boolean =>
  Object.hasOwn(globals, name) || lookupFunctions.includes(name);
