/**
 * @module Converts evaluated inventory values to HCL. The embedded engine receives a value with sensitive parts. The
 * plugin protocol has no marks, so compiled configurations request a layout that separates the secrets instead.
 */

import { inventoryLayoutDepth } from "../../../secrets/index.ts";
import { containsAnyMark, unmark, unmarkDeep, withMark } from "../../../values/marks.ts";
import { memoize, memoizeByString } from "../../../values/memoize.ts";
import { isElements } from "../../../values/nested-values.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { collectStrings, registerSecrets } from "../../../values/secrets/secret-registry.ts";
import { dynamicType } from "../../../values/type.ts";
import { seal, unevaluatedKey } from "../../../values/unevaluated-value.ts";
import {
  isMarked,
  objectValue,
  stringValue,
  tupleValue,
  Unknown,
  type Value,
} from "../../../values/value.ts";
import { containsSecret, formatKey, Secret, SpelledNumber, splitLocation } from "./inventory-value.ts";
import { type EvaluatedValue, UnevaluatedTemplate } from "./variable-evaluator.ts";

/** The converted values for each depth. Values that hosts share stay shared. */
const converted = Array.from({ length: inventoryLayoutDepth + 1 }, () => new WeakMap<object, Value>());

const convertString = memoizeByString(10_000, stringValue);

/**
 * Converts a value, marks its secrets as sensitive, and registers them for masking.
 *
 * @param depth the number of levels whose elements can be sensitive individually. With 0, nothing inside is marked.
 */
export function toMarkedValue(value: EvaluatedValue, depth = inventoryLayoutDepth): Value {
  if (typeof value === "string") return convertString(value);
  if (typeof value !== "object" || value === null) return fromPlain(value, dynamicType);
  const cache = converted[depth]!;
  return cache.getOrInsertComputed(value, () => convert(value, depth));
}

function convert(value: EvaluatedValue & object, depth: number): Value {
  if (value instanceof SpelledNumber) return stringValue(value.text);
  if (value instanceof Secret) {
    const { value: secret } = unmarkDeep(toMarkedValue(value.value, 0));
    registerSecrets(collectStrings(secret));
    return withMark(secret, "sensitive");
  }
  if (value instanceof UnevaluatedTemplate) {
    const { template, error, reason } = value;
    const { location, isVaulted, isUntrusted } = template.origin;
    // Without a template, the Jinja functions report the error instead of evaluating the value.
    const details = {
      template: isUntrusted ? null : template.text,
      ...splitLocation(location),
      error,
      reason,
      vaulted: isVaulted,
    };
    const entries = Object.entries(details).map(
      ([name, part]) => [name, fromPlain(part, dynamicType)] as const,
    );
    return objectValue({ [unevaluatedKey]: objectValue(new Map(entries).set("seal", seal)) });
  }
  if (value instanceof Unknown) return fromPlain(value, dynamicType);
  const convertChild = (child: EvaluatedValue): Value => toMarkedValue(child, Math.max(depth - 1, 0));
  const collection =
    "get" in value
      ? objectValue(new Map([...value].map(([key, child]) => [formatKey(key), convertChild(child)])))
      : tupleValue(value.map(convertChild));
  return depth === 0 && containsSecret(value)
    ? withMark(unmarkDeep(collection).value, "sensitive")
    : collection;
}

/**
 * Describes an object or tuple without marks. `public` and `secret` have its elements that are not sensitive at all or
 * as a whole, and `nested` has the layouts of the others. The keys of a tuple are indexes with equal numbers of digits.
 * `src/compiler/emit/inventory-calls.ts` generates the HCL that reverses this.
 */
export const toLayout: (value: Value) => Value = memoize(({ data }: Value) => {
  const parts = {
    public: new Map<string, Value>(),
    secret: new Map<string, Value>(),
    nested: new Map<string, Value>(),
  };
  const entries = isElements(data)
    ? data.map(
        (element, index) => [String(index).padStart(String(data.length).length, "0"), element] as const,
      )
    : (data as ReadonlyMap<string, Value>);
  for (const [key, element] of entries) {
    if (isMarked(element, "sensitive")) parts.secret.set(key, unmark(element));
    else if (containsAnyMark(element)) parts.nested.set(key, toLayout(element));
    else parts.public.set(key, element);
  }
  return objectValue(
    new Map([
      ["form", stringValue(isElements(data) ? "list" : "object")],
      ...Object.entries(parts).map(([name, part]) => [name, objectValue(part)] as const),
    ]),
  );
});
