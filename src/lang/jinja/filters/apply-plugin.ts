/** @module Finds and calls filters and tests, which Ansible calls plugins. */
import { spend } from "../python/budget.ts";
import { type BuiltinTable, bindArguments, findBuiltin } from "../python/define-builtin.ts";
import { capture, fail, Marker } from "../python/marker.ts";
import { asString, type Builtin, isTruthy, type Keywords, listItems, type Value } from "../python/value.ts";
import { addressFilters } from "./address-filters.ts";
import { dictFilters } from "./dict-filters.ts";
import { encodingFilters } from "./encoding-filters.ts";
import { createAttributeGetter } from "./item-keys.ts";
import { listFilters } from "./list-filters.ts";
import { logicFilters } from "./logic-filters.ts";
import { numberFilters } from "./number-filters.ts";
import { randomFilters } from "./random-filters.ts";
import { regexFilters, regexTests } from "./regex-filters.ts";
import { setFilters, setTests } from "./set-filters.ts";
import { textFilters } from "./text-filters.ts";
import { valueTests } from "./value-tests.ts";

export type PluginKind = "filter" | "test";

/** Returns a function that applies the filter or test that an argument names. The name may be computed, so it is not quoted. */
function bindPlugin(
  kind: PluginKind,
  [name = null, ...args]: readonly Value[],
  keywords: Keywords,
): (item: Value) => Value {
  if (!findPlugin(kind, asString(name)))
    throw new Marker("unsupported", `The ${kind} that an argument names is not supported.`);
  return (item) => applyPlugin(kind, asString(name), [item, ...args], keywords);
}

const map: Builtin = ([value = null, ...args], keywords) => {
  if (!isTruthy(value)) return [];
  if (args.length > 0) return listItems(value).map(bindPlugin("filter", args, keywords));
  const [attribute = null, fallback] = bindArguments(["attribute", "default?"], [], keywords);
  return listItems(value).map(createAttributeGetter(attribute, fallback));
};

const defineSelection =
  (keeps: boolean, hasAttribute: boolean): Builtin =>
  ([value = null, ...args], keywords) => {
    if (!isTruthy(value)) return [];
    if (hasAttribute && args.length === 0) fail("The name of the attribute is missing.");
    const getSubject = createAttributeGetter(hasAttribute ? args.shift()! : null);
    const test = args.length > 0 ? bindPlugin("test", args, keywords) : isTruthy;
    return listItems(value).filter((item) => isTruthy(test(getSubject(item))) === keeps);
  };

/** The supported filters and tests by their short names. */
export const plugins: Readonly<Record<PluginKind, BuiltinTable>> = {
  filter: {
    ...addressFilters,
    ...dictFilters,
    ...encodingFilters,
    ...listFilters,
    ...logicFilters,
    ...numberFilters,
    ...randomFilters,
    ...regexFilters,
    ...setFilters,
    ...textFilters,
    map,
    reject: defineSelection(false, false),
    rejectattr: defineSelection(false, true),
    select: defineSelection(true, false),
    selectattr: defineSelection(true, true),
  },
  test: { ...valueTests, ...regexTests, ...setTests },
};

/** The plugins that receive markers as arguments. For all others, the result is the first marker. */
const markerAware = new Set(["d", "default", "defined", "mandatory", "ternary", "type_debug", "undefined"]);

/** Removes the collection from the name of one of Ansible's own plugins, or of a filter for IP addresses. */
export const toShortName = (name: string): string =>
  name.includes(".") ? name.replace(/^ansible\.(builtin\.|legacy\.|(utils|netcommon)\.(?=ip))/, "") : name;

/** Returns a supported filter or test by its short or fully qualified name. */
export const findPlugin = (kind: PluginKind, name: string): Builtin | undefined =>
  findBuiltin(plugins[kind], toShortName(name));

/** Returns the reason for the error about an unsupported filter or test. */
export const describeUnsupportedPlugin = (kind: PluginKind, name: string): string =>
  `The ${kind} "${name}" is not supported. Compute the value in HCL, and pass it as a variable.`;

/** Applies a filter or a test. As in Ansible, a failure is returned as a marker. */
export function applyPlugin(
  kind: PluginKind,
  name: string,
  args: readonly Value[],
  keywords: Keywords,
): Value {
  const plugin = findPlugin(kind, name);
  if (!plugin) return new Marker("unsupported", describeUnsupportedPlugin(kind, name));
  const values = keywords.size > 0 ? [...args, ...keywords.values()] : args;
  for (const value of values) {
    if (value instanceof Marker && !markerAware.has(toShortName(name))) return value;
    spend(typeof value === "string" ? 4 + value.length / 8 : 4);
  }
  const result = capture(() => plugin(args, keywords));
  if (typeof result === "string") spend(result.length / 8);
  if (!(result instanceof Marker) || result.location || result.kind !== "invalid") return result;
  return new Marker("invalid", `The ${kind} "${name}" failed. ${result.reason}`);
}
