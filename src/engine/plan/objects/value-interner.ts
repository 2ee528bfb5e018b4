/**
 * @module Interns equal values to save memory. Every instance contains the login of its host, and a run can have
 * thousands of instances.
 */

import { isEntries } from "../../../values/nested-values.ts";
import type { Value } from "../../../values/value.ts";
import { valuesEqual } from "../../../values/value-equality.ts";

/**
 * Returns the value that was last seen under a key if it equals `value`, and `value` itself otherwise. The values must
 * be unmarked.
 *
 * @param key groups values that are likely to be equal
 */
export type ValueInterner = (key: string, value: Value) => Value;

export function createValueInterner(): ValueInterner {
  const lastByKey = new Map<string, Value>();
  return (key, value) => {
    const last = lastByKey.get(key);
    if (last !== undefined && valuesEqual(last, value)) return last;
    lastByKey.set(key, value);
    return value;
  };
}

/** Returns the key under which the logins of a host are interned. */
export const loginKey = (host: string | undefined): string => `ssh ${host ?? ""}`;

/** Returns the object with its `ssh` block replaced by the interned copy. */
export function internLogin(object: Value, host: string | undefined, share: ValueInterner): Value {
  const own = isEntries(object.data) ? object.data.get("ssh") : undefined;
  if (own === undefined || !isEntries(object.data)) return object;
  const shared = share(loginKey(host), own);
  return shared === own ? object : { ...object, data: new Map(object.data).set("ssh", shared) };
}
