/**
 * @module Masks every occurrence of a set of strings in a text.
 *
 * Each position is checked once, against an index of prefixes whose lengths double at each level. Masking therefore
 * stays fast with thousands of secrets or with a secret of several megabytes. A single regular expression is not an
 * option, because it fails to compile at about 24 KiB and the resulting error message quotes the secrets.
 */
import { StringSearchTrie } from "../values/secrets/string-search-trie.ts";

/** Collects secret strings and masks them wherever they occur in a given text. */
export interface StringMasker {
  /** Registers a string for masking. Strings below the minimum length are ignored. */
  add(text: string): void;
  /**
   * Replaces all registered strings in `text` with the mask. Overlapping matches are replaced by a single mask.
   *
   * @param isTruncated whether the text was cut off. If so, a partial secret at the end of the text is masked too.
   */
  hide(text: string, isTruncated?: boolean): string;
  /** Returns the parts of `text` that {@link hide} replaces. They may overlap. */
  find(text: string, isTruncated?: boolean): readonly TextSpan[];
  /** Returns the offset from which the rest of `text` is the start of a registered string, or the length of `text`. */
  findPartialMatchAtEnd(text: string): number;
}

/** The offset of the first character of a part of a text, and the offset after its last character. */
export type TextSpan = readonly [start: number, end: number];

/**
 * The default minimum length of a secret to mask. Masking a shorter one would also blank out parts of ordinary words,
 * from which a reader could guess it.
 */
export const defaultMinMaskLength = 4;

/**
 * Creates an empty masker that replaces strings with `mask`.
 *
 * @param minLength the length of the shortest string to mask, in characters
 */
export function createStringMasker(mask: string, minLength = defaultMinMaskLength): StringMasker {
  const all = new Set<string>();
  const index = new StringSearchTrie(minLength);
  /** The strings to mask, for binary search. They are sorted again on the first search after an addition. */
  const sorted: string[] = [];
  let sortedCount = 0;
  let longest = 0;

  const findPartialMatchAtEnd = (text: string): number => {
    if (sortedCount < sorted.length) sortedCount = sorted.sort(compareCodeUnits).length;
    for (let at = Math.max(0, text.length - longest + 1); at < text.length; at++) {
      const rest = text.slice(at);
      if (sorted[lowerBound(sorted, rest)]?.startsWith(rest)) return at;
    }
    return text.length;
  };

  const find: StringMasker["find"] = (text, isTruncated = false) => {
    if (all.size === 0) return [];
    const end = isTruncated ? findPartialMatchAtEnd(text) : text.length;
    const spans: TextSpan[] = end < text.length ? [[end, text.length]] : [];
    for (let at = 0; at < end; at++)
      for (const { length } of index.findAt(text, at) ?? []) spans.push([at, at + length]);
    return spans;
  };

  return {
    add(text) {
      if (text.length < minLength || all.has(text)) return;
      all.add(text);
      sorted.push(text);
      longest = Math.max(longest, text.length);
      index.add(text);
    },
    hide: (text, isTruncated) => maskSpans(text, find(text, isTruncated), mask),
    find,
    findPartialMatchAtEnd,
  };
}

/** Replaces parts of a text with `mask`. Overlapping parts are replaced by a single mask. */
export function maskSpans(text: string, spans: readonly TextSpan[], mask: string): string {
  let shown = "";
  /** The offset up to which the text has been copied or masked. */
  let done = 0;
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    if (start >= done) shown += text.slice(done, start) + mask;
    done = Math.max(done, end);
  }
  return shown + text.slice(done);
}

const compareCodeUnits = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Returns the index of the first string in `sorted` that is greater than or equal to `text`. */
function lowerBound(sorted: readonly string[], text: string): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < text) low = middle + 1;
    else high = middle;
  }
  return low;
}
