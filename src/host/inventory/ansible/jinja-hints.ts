/**
 * @module Computes the reserved variables in `host.vars` that let Jinja see a host as Ansible does, although HCL sorts
 * keys and has only one type of number. Each variable is present only if the host needs it.
 */

import { JinjaError, type JinjaScalar, scanString, toPythonString } from "../../../lang/jinja/index.ts";
import { memoize } from "../../../values/memoize.ts";
import { compareText } from "../../../values/set-order.ts";
import { Unknown } from "../../../values/value.ts";
import type { InventoryHost } from "./inventory-host.ts";
import {
  containsSecret,
  createSearch,
  formatKey,
  InventoryTemplate,
  listChildren,
  mapChildren,
  Secret,
  SpelledNumber,
  type VariableOrigin,
} from "./inventory-value.ts";
import { type EvaluatedValue, UnevaluatedTemplate } from "./variable-evaluator.ts";

type Variables = ReadonlyMap<string, EvaluatedValue>;

const isSorted = (names: readonly string[]): boolean =>
  names.every((name, index) => index === 0 || compareText(names[index - 1]!, name) <= 0);

/** Creates the function that returns the reserved variables of a host. */
export function createJinjaHints(
  groups: ReadonlyMap<string, readonly string[]>,
): (host: InventoryHost, variables: Variables) => Variables {
  const emptyGroups = [...groups.keys()].filter(
    (name) => name !== "ungrouped" && groups.get(name)!.length === 0,
  );
  const positions = new Map(
    [...groups]
      .filter(([, hosts]) => !isSorted(hosts))
      .map(([name, hosts]) => [name, new Map(hosts.map((host, index) => [host, BigInt(index)]))]),
  );
  const findNeededNames = shareNeededNames();
  return (host, variables) => {
    const ordered = ["all", ...host.groupNames].filter((name) => positions.has(name));
    const hints = {
      conn3x_empty_groups: emptyGroups,
      conn3x_group_order: new Map(ordered.map((name) => [name, positions.get(name)!.get(host.name)!])),
      conn3x_key_order: listKeyOrders(variables),
      conn3x_jinja_vars: listJinjaValues(host, variables),
      conn3x_unevaluated_names: findNeededNames(host, variables),
    };
    return new Map(
      Object.entries(hints).filter(([, value]) => ("size" in value ? value.size : value.length) > 0),
    );
  };
}

/** The keys of a dictionary. */
interface KeyOrder {
  readonly keys: readonly string[];
  /** Identifies the keys with their order. */
  readonly order: string;
  /** Identifies the keys without their order. */
  readonly set: string;
}

/** Returns the distinct key orders in a value. The keys of a secret are left out, because the list is not sensitive. */
function collectKeyOrders(values: Iterable<EvaluatedValue>): readonly KeyOrder[] {
  const found = new Map<string, KeyOrder>();
  for (const value of values)
    if (value instanceof Map || Array.isArray(value))
      for (const one of findKeyOrders(value)) found.set(one.order, one);
  return [...found.values()];
}

const findKeyOrders = memoize((value: EvaluatedValue & object): readonly KeyOrder[] => {
  const keys = value instanceof Map ? [...value.keys()].map(formatKey) : [];
  const own = { keys, order: JSON.stringify(keys), set: JSON.stringify(keys.toSorted(compareText)) };
  return [...(keys.length > 1 ? [own] : []), ...collectKeyOrders(listChildren(value))];
});

/** A sorted dictionary is listed too if an unsorted one has the same keys. Otherwise, it would take that one's order. */
function listKeyOrders(variables: Variables): readonly (readonly string[])[] {
  const orders = collectKeyOrders(variables.values());
  const unsorted = new Set(orders.filter(({ order, set }) => order !== set).map(({ set }) => set));
  return orders.filter(({ set }) => unsorted.has(set)).map(({ keys }) => keys);
}

const hasOtherKeys = (value: unknown): boolean =>
  value instanceof Map && [...value.keys()].some((key) => typeof key !== "string");
const containsUnsorted = createSearch(
  (value) => value instanceof Map && !isSorted([...value.keys()].map(formatKey)),
);
const containsUnevaluated = createSearch((value) => value instanceof UnevaluatedTemplate);

/** Checks whether only a Jinja literal can describe a value exactly. */
const needsLiteral = (value: unknown): boolean =>
  Number.isInteger(value) || hasOtherKeys(value) || (value instanceof Secret && containsUnsorted(value));
const differsInJinja = createSearch((value) => value instanceof SpelledNumber || needsLiteral(value));

function listJinjaValues(host: InventoryHost, variables: Variables): Variables {
  const values = new Map<string, EvaluatedValue>();
  for (const [variable, value] of variables) {
    if (!differsInJinja(value)) continue;
    const definition = host.variables.get(variable)!;
    const cache = getJinjaValueCache(definition);
    const origin = { variable, location: definition.location, isVaulted: false };
    const converted = cache.getOrInsertComputed(value, () => toJinjaValue(value, origin));
    values.set(variable, converted);
  }
  return values;
}

const getJinjaValueCache = memoize((_definition: object) => new Map<EvaluatedValue, EvaluatedValue>());

function toJinjaValue(value: EvaluatedValue, origin: VariableOrigin): EvaluatedValue {
  if (!differsInJinja(value)) return value;
  if (value instanceof SpelledNumber) return toJinjaValue(value.value, origin);
  if (!needsLiteral(value)) return mapChildren(value, (child: EvaluatedValue) => toJinjaValue(child, origin));
  // Ansible processes the escape sequences of strings only in statements.
  const text = containsOpaque(value)
    ? "{{ none | order_or_keys_of_a_partly_evaluated_dictionary }}"
    : `{% set value = ${formatLiteral(value)} %}{{ value }}`;
  const literal = new UnevaluatedTemplate(
    new InventoryTemplate(text, origin),
    `"${origin.variable}" has a value that only Jinja can represent`,
    "jinja_only",
  );
  return containsSecret(value) ? new Secret(literal) : literal;
}

const containsOpaque = createSearch(
  (value) => value instanceof UnevaluatedTemplate || value instanceof Unknown,
);

function formatLiteral(value: EvaluatedValue): string {
  if (value instanceof Secret || value instanceof SpelledNumber) return formatLiteral(value.value);
  if (value instanceof Map)
    return `{${[...value].map(([key, child]) => `${formatLiteral(key)}: ${formatLiteral(child)}`).join(", ")} }`;
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(", ")}]`;
  return typeof value === "string" ? JSON.stringify(value) : toPythonString(value as JinjaScalar);
}

/** Lists the names that each variable with an unevaluated template may read, directly or through other such variables. */
function listNeededNames(host: InventoryHost, variables: Variables): Variables {
  const listNames = (template: InventoryTemplate): readonly string[] => {
    const { variables: all, isComplete } = scanTemplate(template);
    // An undefined name in a vaulted file may be a part of a password that happens to contain braces.
    const names = template.origin.isVaulted
      ? all.filter((name) => host.has(name) || /^ansible_|^hostvars$/.test(name))
      : all;
    return isComplete ? names : [...names, ...variables.keys()];
  };
  const direct = new Map(
    [...variables]
      .filter(([, value]) => containsUnevaluated(value))
      .map(([name, value]) => [name, listTemplates(value).flatMap(listNames)]),
  );
  return new Map(
    [...direct].map(([variable, own]) => {
      const names = new Set(own);
      for (const name of names) for (const next of direct.get(name) ?? []) names.add(next);
      return [variable, [...names]];
    }),
  );
}

/** Creates a version of {@link listNeededNames} that hosts with the same names and unevaluated values share. */
function shareNeededNames(): typeof listNeededNames {
  const results = new Map<string, Variables>();
  let count = 0;
  const identify = memoize((_: InventoryTemplate) => count++);
  return (host, variables) => {
    if (![...variables.values()].some(containsUnevaluated)) return new Map();
    let key = "";
    for (const name of host.variables.keys())
      key += `${name}=${listTemplates(variables.get(name) ?? null).map(identify)};`;
    return results.getOrInsertComputed(key, () => listNeededNames(host, variables));
  };
}

const listTemplates = (value: EvaluatedValue): readonly InventoryTemplate[] =>
  containsUnevaluated(value) ? findTemplates(value as EvaluatedValue & object) : [];

const findTemplates = memoize((value: EvaluatedValue & object): readonly InventoryTemplate[] =>
  value instanceof UnevaluatedTemplate ? [value.template] : listChildren(value).flatMap(listTemplates),
);

const scanTemplate = memoize(({ text }: InventoryTemplate) => {
  try {
    const { variables, isComplete, files } = scanString(text);
    // The scan has no search path, so it does not see the variables of a template that a lookup reads.
    return { variables, isComplete: isComplete && files.length === 0 && !/\btemplate['"]/.test(text) };
  } catch (error) {
    if (error instanceof JinjaError) return { variables: [] as readonly string[], isComplete: true };
    throw error;
  }
});
