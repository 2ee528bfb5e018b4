/**
 * @module Computes once what follows from an immutable object: thousands of instances share a schema, and all on a host its login.
 */

/** A result is kept for as long as its argument lives. Arguments are compared by identity. */
export function memoize<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => {
    const known = results.get(key);
    if (known !== undefined) return known;
    const result = compute(key);
    results.set(key, result);
    return result;
  };
}

/** For texts, of which few recur many times. All results are dropped when there are `most`. */
export function memoizeByString<V extends object>(
  maxEntries: number,
  compute: (text: string) => V,
): (text: string) => V {
  const results = new Map<string, V>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) return known;
    if (results.size >= maxEntries) results.clear();
    const result = compute(text);
    results.set(text, result);
    return result;
  };
}
