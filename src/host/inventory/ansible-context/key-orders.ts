/** @module Restores the order of a dictionary's keys, which HCL sorts, from the variable `conn3x_key_order`. */

import { JinjaMarker } from "../../../lang/jinja/index.ts";
import { once } from "../../../values/memoize.ts";
import type { Plain } from "../../../values/plain-data.ts";
import { listStrings } from "./template-hosts.ts";

/**
 * Returns the recorded order of a set of keys, or undefined if there is none.
 * @throws JinjaMarker if two different orders are recorded
 */
export type KeyOrders = (keys: readonly string[]) => readonly string[] | undefined;

const identify = (keys: readonly string[]): string => JSON.stringify([...keys].sort());

/** Combines the values of `conn3x_key_order` from several sources. */
export function combineKeyOrders(sources: readonly (Plain | undefined)[]): KeyOrders {
  const getIndex = once(() => {
    const index = new Map<string, readonly string[] | "conflict">();
    for (const keys of sources.flatMap((lists) => (Array.isArray(lists) ? lists.map(listStrings) : []))) {
      const id = identify(keys);
      const known = index.get(id) ?? keys;
      index.set(id, known !== "conflict" && known.every((key, at) => key === keys[at]) ? keys : "conflict");
    }
    return index;
  });
  return (keys) => {
    const order = getIndex().get(identify(keys));
    if (order !== "conflict") return order;
    throw new JinjaMarker(
      "unsupported",
      'The order of this dictionary is ambiguous, because conn3x_key_order lists its keys in two orders. Write the keys in the same order everywhere, or use the filter "dictsort".',
    );
  };
}
