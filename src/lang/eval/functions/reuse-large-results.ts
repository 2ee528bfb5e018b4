/** @module Avoids decoding a large file again. Each phase of a run evaluates the inventory, which may be such a file. */

/** The length of a text in UTF-16 code units from which its result is reused. */
const minLength = 16_384;

/** The number of texts at which the cache is cleared. */
const maxTexts = 16;

/** Wraps a pure decoder. The results are held weakly, so the cache does not keep them in memory. */
export function reuseLargeResults<Result extends object>(
  decode: (text: string) => Result,
): (text: string) => Result {
  const results = new Map<string, WeakRef<Result>>();
  return (text) => {
    if (text.length < minLength) return decode(text);
    const known = results.get(text)?.deref();
    if (known !== undefined) return known;
    if (results.size >= maxTexts) results.clear();
    const result = decode(text);
    results.set(text, new WeakRef(result));
    return result;
  };
}
