/** @module Finds and calls filters and tests, which Ansible calls plugins. */
import { type BuiltinTable, defineBuiltin, findBuiltin } from "../python/define-builtin.ts";
import { capture, isUndefined, Marker } from "../python/marker.ts";
import { type Builtin, isTruthy, type Keywords, use, type Value } from "../python/value.ts";

const fallback = defineBuiltin("value default_value? boolean?", (value, other = "", boolean = false) =>
  isUndefined(value) || (isTruthy(boolean) && !isTruthy(value)) ? other : value,
);
const plugins: Record<"filter" | "test", BuiltinTable> = {
  filter: { default: fallback, d: fallback },
  test: { defined: ([value]) => !isUndefined(value) && use(value!) !== undefined },
};

/** Returns a supported filter or test by its short or fully qualified name. */
export const findPlugin = (kind: "filter" | "test", name: string): Builtin | undefined =>
  findBuiltin(plugins[kind], name);

/** Returns the reason for the error about an unsupported filter or test. */
export const describeUnsupportedPlugin = (kind: "filter" | "test", name: string): string =>
  `The ${kind} "${name}" is not supported.`;

function apply(kind: "filter" | "test", name: string, args: readonly Value[], keywords: Keywords): Value {
  const plugin = findPlugin(kind, name);
  return plugin
    ? capture(() => plugin(args, keywords))
    : new Marker("unsupported", describeUnsupportedPlugin(kind, name));
}

export const applyFilter = apply.bind(undefined, "filter");
export const applyTest = apply.bind(undefined, "test");
