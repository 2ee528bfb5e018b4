/**
 * @module Splits strings into user-perceived characters (grapheme clusters), using little memory even for long strings.
 */
import { iterateCharacters } from "../../../diagnostics/grapheme-clusters.ts";

/**
 * Strings are split into characters in chunks of this many UTF-16 code units, because `Intl.Segmenter` uses far more
 * memory than the size of its input.
 */
const windowSize = 1024;

/** Splits a string into grapheme clusters. */
export const splitCharacters = (value: string): string[] => [...iterateClusters(value)];

/** Returns the number of grapheme clusters in a string. */
export function characterCount(value: string): number {
  if (isSimpleAscii(value)) return value.length;
  let count = 0;
  for (const _ of iterateClusters(value)) count++;
  return count;
}

/** Returns at most the first `count` grapheme clusters of a string. */
export function firstCharacters(value: string, count: number): string {
  if (isSimpleAscii(value)) return value.slice(0, count);
  let result = "";
  let left = count;
  for (const character of iterateClusters(value)) {
    if (left-- <= 0) break;
    result += character;
  }
  return result;
}

/**
 * Checks whether a string is ASCII without carriage returns, in which case its `length` equals its character count.
 * Carriage returns are excluded because CRLF counts as one character.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern covers all of ASCII except the carriage return
const isSimpleAscii = (value: string): boolean => /^[\0-\x0c\x0e-\x7f]*$/.test(value);

const isHighSurrogate = (code: number): boolean => code >= 0xd800 && code < 0xdc00;

function* iterateClusters(value: string): Generator<string> {
  let size = windowSize;
  for (let start = 0; start < value.length; ) {
    const cut = start + size;
    const end = isHighSurrogate(value.charCodeAt(cut - 1)) ? cut + 1 : cut;
    const found = [...iterateCharacters(value.slice(start, end))];
    // The chunk may end in the middle of a character, so leave the last character for the next chunk.
    if (end < value.length) found.pop();
    if (found.length === 0) {
      size *= 2;
      continue;
    }
    yield* found;
    start += found.reduce((length, segment) => length + segment.length, 0);
    size = windowSize;
  }
}
