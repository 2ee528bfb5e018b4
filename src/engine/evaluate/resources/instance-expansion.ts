/** @module Evaluates `for_each`, `count` and `enabled` to determine the instances of a resource or module call. */

import { isHostsLocalName } from "../../../compiler/index.ts";
import { capitalise } from "../../../diagnostics/capitalise.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import type { InstanceKey, StepInstanceKeyParts } from "../../../values/address.ts";
import type { BigFloat } from "../../../values/big-float.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { friendlyTypeName } from "../../../values/format-type.ts";
import { memoize } from "../../../values/memoize.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { compareText } from "../../../values/set-order.ts";
import { boolType, dynamicType, numberType, stringType } from "../../../values/type.ts";
import {
  isMarked,
  isUnknown,
  nullValue,
  numberValue,
  stringValue,
  type Value,
} from "../../../values/value.ts";
import { parseHostKey } from "../../step-address.ts";
import type { InstanceBindings } from "../names/instance-bindings.ts";
import { ephemeralValueError } from "../variables/ephemeral-values.ts";
import type { OwnedInstances, ResourceInShard, ShardBoundary } from "./shard-boundary.ts";

/** The set of instances that results from a block's `count` or `for_each`. */
export type InstanceExpansion = WholeExpansion & {
  /** The instances that the current shard manages. It is absent outside sharded runs. */
  readonly owned?: OwnedInstances;
};

type WholeExpansion =
  | { readonly kind: "single"; readonly isDisabled?: boolean }
  | { readonly kind: "count"; readonly count: number }
  | {
      readonly kind: "each";
      /** The value of `each.value` for each instance key, sorted by key. */
      readonly entries: ReadonlyMap<string, Value>;
      /**
       * How the instances of a step or handler are keyed. With `hosts`, there is one instance per host. With `pairs`,
       * the step also sets `for_each`, so there is one instance per host and `for_each` element.
       */
      readonly of?: "hosts" | "pairs";
    };

export interface InstanceExpansionResult {
  /** The instances, or undefined if they could not be determined. */
  readonly expansion: InstanceExpansion | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** The upper limit for `count`. A higher value is almost certainly a mistake. */
const maxInstances = 1_000_000;

/** Determines the instances of a resource by evaluating its `for_each`, `count` or `enabled`. */
export function expandResource(
  {
    forEach,
    count,
    enabled,
    origin,
    shard,
  }: Pick<ResourceInShard, "forEach" | "count" | "enabled" | "origin" | "shard">,
  scope: Scope,
): InstanceExpansionResult {
  const { expansion, diagnostics } =
    enabled === undefined ? expand(forEach, count, scope) : evaluateAndExpand(enabled, scope, expandEnabled);
  const whole: InstanceExpansion | undefined =
    origin === undefined || expansion?.kind !== "each"
      ? expansion
      : { ...expansion, of: origin.ownKeys ? "pairs" : "hosts" };
  if (shard === undefined || whole === undefined) return { expansion: whole, diagnostics };
  const keys =
    whole.kind === "each" && origin !== undefined && !origin.isShared
      ? listKeysOnHosts(shard, whole)
      : new Set(shard.ownsHost(undefined) ? listInstanceKeys(whole) : []);
  return { expansion: { ...whole, owned: { keys, boundary: shard } }, diagnostics };
}

/** Holds the owned keys for each map of hosts, because all steps of a circuit expand the same map. */
const getOwnedKeysCache = memoize((_: ShardBoundary) => new WeakMap<object, ReadonlySet<InstanceKey>>());

function listKeysOnHosts(
  shard: ShardBoundary,
  expansion: Extract<WholeExpansion, { kind: "each" }>,
): ReadonlySet<InstanceKey> {
  const { entries } = expansion;
  const cache = getOwnedKeysCache(shard);
  const isOwned = (key: string) => shard.ownsHost((getHostKey(expansion, key) ?? parseHostKey(key))?.host);
  return cache.getOrInsertComputed(entries, () => new Set([...entries.keys()].filter(isOwned)));
}

/**
 * Returns the host name and the user's `for_each` key for an instance of a step or handler. Returns undefined for other
 * resources.
 */
export function getHostKey(expansion: InstanceExpansion, key: InstanceKey): StepInstanceKeyParts | undefined {
  if (expansion.kind !== "each" || expansion.of === undefined || typeof key !== "string") return undefined;
  if (expansion.of === "hosts") return { host: key, own: undefined };
  const pair = expansion.entries.get(key) ?? nullValue(dynamicType);
  const [name, own] = [[...at("host"), ...at("name")], at("key")].map((path) =>
    toKeyString(getPath(pair, path)),
  );
  return name === undefined || own === undefined ? undefined : { host: name, own };
}

/** Converts a host name or `for_each` key to a string. Either one can be a number if it came from a list index. */
function toKeyString(value: Value | undefined): string | undefined {
  if (value === undefined) return undefined;
  const converted = convert(value, stringType);
  const data = isConversionError(converted) ? undefined : converted.value.data;
  return typeof data === "string" ? data : undefined;
}

/** Evaluates `for_each` or `count`. A block with neither argument has a single instance. */
export function expand(
  forEach: Expression | undefined,
  count: Expression | undefined,
  scope: Scope,
): InstanceExpansionResult {
  if (forEach !== undefined && count !== undefined) {
    return expansionError(
      count,
      "conflicting-settings",
      'Invalid combination of "count" and "for_each"',
      'The "count" and "for_each" arguments are mutually exclusive. Remove one of them.',
    );
  }
  if (forEach !== undefined) return evaluateAndExpand(forEach, scope, expandEach);
  if (count !== undefined) return evaluateAndExpand(count, scope, expandCount);
  return { expansion: { kind: "single" }, diagnostics: [] };
}

/** Returns the keys of the instances that the run manages, in order. In a sharded run, they are those of one shard. */
export const listInstanceKeys = (expansion: InstanceExpansion): readonly InstanceKey[] =>
  expansion.owned === undefined ? listAllInstanceKeys(expansion) : [...expansion.owned.keys];

/** Returns the instance keys in order, including those that belong to other shards. */
export function listAllInstanceKeys(expansion: InstanceExpansion): readonly InstanceKey[] {
  if (expansion.kind === "single") return expansion.isDisabled ? [] : [undefined];
  if (expansion.kind === "each") return [...expansion.entries.keys()];
  return Array.from({ length: expansion.count }, (_, index) => index);
}

export function hasKey(expansion: InstanceExpansion, key: InstanceKey): boolean {
  if (expansion.kind === "single") return key === undefined && !expansion.isDisabled;
  if (expansion.kind === "count")
    return Number.isInteger(key) && (key as number) >= 0 && (key as number) < expansion.count;
  return typeof key === "string" && expansion.entries.has(key);
}

/** Returns the values of `each` and `count` for one instance. */
export function getInstanceBindings(expansion: InstanceExpansion, key: InstanceKey): InstanceBindings {
  if (expansion.kind === "single") return {};
  if (expansion.kind === "count") return { count: numberValue(key as number) };
  return { each: { key: stringValue(key as string), value: expansion.entries.get(key as string)! } };
}

function evaluateAndExpand(
  expression: Expression,
  scope: Scope,
  then: (value: Value, range: Expression) => InstanceExpansionResult,
): InstanceExpansionResult {
  const { value, diagnostics } = evaluate(expression, scope);
  if (diagnostics.some(({ severity }) => severity === "error")) return { expansion: undefined, diagnostics };
  const expanded = then(value, expression);
  return { ...expanded, diagnostics: [...diagnostics, ...expanded.diagnostics] };
}

/** Rejects an ephemeral `count` or `for_each`, because instance keys are stored in the state as part of addresses. */
const ephemeralKeysError = (name: "count" | "for_each", range: Expression): InstanceExpansionResult => ({
  expansion: undefined,
  diagnostics: [
    ephemeralValueError(
      `"${name}" is derived from an ephemeral value, but instance keys are stored in the state. Use ephemeralasnull(), or a value that is not ephemeral.`,
      range,
    ),
  ],
});

function expandEnabled(value: Value, range: Expression): InstanceExpansionResult {
  const fail = (detail: string) =>
    expansionError(range, "invalid-value", 'Invalid "enabled" argument', detail);
  if (isMarked(value, "ephemeral"))
    return fail("The state records whether the instance exists. Use a value that is not ephemeral.");
  if (isMarked(value, "sensitive"))
    return fail(
      "The plan shows whether the instance exists, so the value cannot be sensitive. If it is safe to reveal, wrap it in nonsensitive().",
    );
  const converted = convert(value, boolType);
  if (isConversionError(converted)) return fail(`${capitalise(converted.error)}.`);
  if (converted.value.data === null) return fail("The value is null, but it must be true or false.");
  if (isUnknown(converted.value)) return fail(notKnownYetDetail);
  return { expansion: { kind: "single", isDisabled: converted.value.data === false }, diagnostics: [] };
}

function expandCount(value: Value, range: Expression): InstanceExpansionResult {
  if (isMarked(value, "ephemeral")) return ephemeralKeysError("count", range);
  if (isMarked(value, "sensitive")) {
    return expansionError(
      range,
      "sensitive-count",
      'Sensitive value in "count"',
      "The number of instances is visible in the plan, so it cannot be sensitive. If the number is safe to reveal, wrap it in nonsensitive().",
    );
  }
  const converted = convert(value, numberType);
  if (isConversionError(converted))
    return expansionError(
      range,
      "invalid-count",
      'Invalid "count" argument',
      `${capitalise(converted.error)}.`,
    );
  if (converted.value.data === null)
    return expansionError(
      range,
      "invalid-count",
      'Invalid "count" argument',
      "The value is null, but it must be a whole number.",
    );
  if (isUnknown(converted.value)) {
    return expansionError(range, "count-not-yet-known", '"count" is not known yet', notKnownYetDetail);
  }
  const number = converted.value.data as BigFloat;
  if (!number.isInteger || number.sign < 0 || number.toNumber() > maxInstances) {
    return expansionError(
      range,
      "invalid-count",
      'Invalid "count" argument',
      `The value is ${number}, but it must be a whole number from 0 to ${maxInstances}.`,
    );
  }
  return { expansion: { kind: "count", count: number.toNumber() }, diagnostics: [] };
}

const notKnownYetDetail =
  "The value depends on attributes that are known only after apply, but the set of instances must be known during planning. Apply the resources that it depends on first.";

function expandEach(value: Value, range: Expression): InstanceExpansionResult {
  const { data, type } = value;
  if (isMarked(value, "ephemeral")) return ephemeralKeysError("for_each", range);
  if (isMarked(value, "sensitive")) {
    return expansionError(
      range,
      "sensitive-for-each",
      `Sensitive value in "${forEachArgumentName(range)}"`,
      "The keys become part of instance addresses, which are visible in the plan. If the keys are safe to reveal, wrap them in nonsensitive(). The values of a map can stay sensitive.",
    );
  }
  if (data === null)
    return expansionError(
      range,
      "invalid-for-each",
      `Invalid "${forEachArgumentName(range)}" argument`,
      "The value is null, but it must be a map or a set of strings. Use an empty map to create no instances.",
    );
  if (isUnknown(value))
    return expansionError(
      range,
      "for-each-not-yet-known",
      `The keys of "${forEachArgumentName(range)}" are not known yet`,
      notKnownYetDetail,
    );
  if (type.kind === "map" || type.kind === "object") {
    const entries = sortEntries(data as ReadonlyMap<string, Value>);
    return { expansion: { kind: "each", entries }, diagnostics: [] };
  }
  if (type.kind === "set") return expandSet(data as readonly Value[], range);
  const advice = type.kind === "list" || type.kind === "tuple" ? " Convert it with toset()." : "";
  return expansionError(
    range,
    "invalid-for-each",
    `Invalid "${forEachArgumentName(range)}" argument`,
    `The value must be a map or a set of strings, but its type is ${friendlyTypeName(type)}.${advice}`,
  );
}

/** Sorts a map by key. The result is cached, because all steps of a circuit expand the same map of hosts. */
const sortEntries = memoize(
  (entries: ReadonlyMap<string, Value>): ReadonlyMap<string, Value> =>
    new Map([...entries].sort(([a], [b]) => compareText(a, b))),
);

function expandSet(elements: readonly Value[], range: Expression): InstanceExpansionResult {
  const entries = new Map<string, Value>();
  for (const element of elements) {
    if (isUnknown(element))
      return expansionError(
        range,
        "for-each-not-yet-known",
        `The keys of "${forEachArgumentName(range)}" are not known yet`,
        notKnownYetDetail,
      );
    if (isMarked(element, "ephemeral")) return ephemeralKeysError("for_each", range);
    if (isMarked(element, "sensitive"))
      return expansionError(
        range,
        "sensitive-for-each",
        `Sensitive value in "${forEachArgumentName(range)}"`,
        "An element of the set is sensitive, but each element becomes an instance key that is visible in the plan. Use a map with non-sensitive keys instead.",
      );
    if (typeof element.data !== "string") {
      return expansionError(
        range,
        "invalid-for-each",
        `Invalid "${forEachArgumentName(range)}" argument`,
        `The set must contain only strings, but it contains ${element.data === null ? "a null value" : `a value of type ${friendlyTypeName(element.type)}`}.`,
      );
    }
    entries.set(element.data, element);
  }
  return { expansion: { kind: "each", entries }, diagnostics: [] };
}

/**
 * Returns the argument name to show in an error. If the compiler generated the `for_each` from a `hosts` argument, the
 * error mentions `hosts`, because that is the name in the user's file.
 */
const forEachArgumentName = (range: Expression): string => (isHostsExpression(range) ? "hosts" : "for_each");

const expansionError = (
  range: Expression,
  code: string,
  summary: string,
  detail: string,
): InstanceExpansionResult => ({
  expansion: undefined,
  diagnostics: [
    errorDiagnostic(code, summary, detail, {
      range,
    }),
  ],
});

/** Checks whether the compiler generated this `for_each` expression from a `hosts` argument. */
const isHostsExpression = (forEach: Expression): boolean =>
  forEach.kind === "attributeAccess" && isHostsLocalName(forEach.name);
