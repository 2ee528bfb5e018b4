/** @module Avoids decoding a large file again. Loading the hosts evaluates the inventory several times in a row. */

/** The length of a string in UTF-16 code units from which its result is reused. */
const minLength = 16_384;

/** The number of results that are kept at the same time. */
const maxResults = 4;

/** Wraps a pure decoder. The results are kept only until the next iteration of the event loop. */
export function reuseLargeResults<Result extends object>(
  decode: (source: string) => Result,
): (source: string) => Result {
  const results = new Map<string, Result>();
  return (source) => {
    if (source.length < minLength) return decode(source);
    const result = results.get(source) ?? decode(source);
    if (results.size === 0) setImmediate(() => results.clear()).unref();
    if (results.size < maxResults) results.set(source, result);
    return result;
  };
}
