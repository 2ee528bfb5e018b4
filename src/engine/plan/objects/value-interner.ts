/**
 * @module Deduplicates equal values to save memory. Every resource instance contains a copy of its host's SSH settings,
 * and a run can have thousands of instances.
 */

import { isEntries, withEntry } from "../../../values/compact-entries.ts";
import type { Value } from "../../../values/value.ts";
import { valuesEqual } from "../../../values/value-equality.ts";

/**
 * Deduplicates a value. If it equals the previous value with the same key, the previous object is returned so that both
 * callers share it. Values must not have sensitivity marks.
 * @param key groups values that are likely to be equal
 */
export type ValueInterner = (key: string, value: Value) => Value;

export function createValueInterner(): ValueInterner {
  const lastByKey = new Map<string, Value>();
  const duplicates = new WeakMap<Value, Value>();
  return (key, value) => {
    const last = lastByKey.get(key);
    if (last !== undefined && (last === value || duplicates.get(value) === last)) return last;
    if (last !== undefined && valuesEqual(last, value)) {
      duplicates.set(value, last);
      return last;
    }
    lastByKey.set(key, value);
    return value;
  };
}

/** Returns the cache key for deduplicating a host's SSH settings. */
export const loginKey = (host: string | undefined): string => host ?? "";

/**
 * Replaces an object's `ssh` block with an identical copy that is shared by the host's other resources, to save memory.
 */
export function internLogin(object: Value, host: string | undefined, share: ValueInterner): Value {
  const own = isEntries(object.data) ? object.data.get("ssh") : undefined;
  if (own === undefined || !isEntries(object.data)) return object;
  const shared = share(loginKey(host), own);
  return shared === own ? object : { ...object, data: withEntry(object.data, "ssh", shared) };
}
