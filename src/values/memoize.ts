/**
 * @module Caches the results of pure functions. This helps because many calls have the same argument, such as a schema
 * or a host's SSH settings that thousands of resource instances share.
 */

/**
 * The number of entries from which a result for a map or list, such as the `files` of a tree, is worth caching. For a
 * smaller value, the cache entry costs about as much as the computation.
 */
export const minMemoizedEntries = 100;

/** V8 hashes longer strings only by their length, so a map with many such keys would take quadratic time. */
export const maxStringKeyLength = 16_383;

/**
 * Memoises a function of one immutable object. Arguments are compared by identity, and a result is cached until its
 * argument is garbage collected.
 */
export function memoize<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => results.getOrInsertComputed(key, compute);
}

/**
 * Memoises a function that is called repeatedly with a few distinct strings. The cache is cleared when it reaches
 * `maxEntries` results.
 */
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

/** Returns a function that computes its result on the first call, and returns the same result afterwards. */
export function once<V>(compute: () => V): () => V {
  let getResult = (): V => {
    const result = compute();
    getResult = () => result;
    return result;
  };
  return () => getResult();
}
