/**
 * @module Splits strings into characters (grapheme clusters) in the same way as HCL's column numbers and OpenTofu's
 * functions.
 *
 * Source: Unicode Standard Annex 29 for Unicode 15.0, which OpenTofu's library follows. Since Unicode 15.1, rule GB9c
 * joins Indic consonants that are separated by a virama. This module does not apply that rule, so each consonant starts
 * a new character.
 */

/**
 * The grapheme segmenter. It is created on first use, because creating it takes 20 ms and ASCII strings do not need it.
 */
let segmenter: Intl.Segmenter | undefined;

/**
 * Matches the position between a combining mark and a following letter, where Unicode 15.0 starts a new character but
 * newer versions may not (rule GB9c). Thai U+0E33 and Lao U+0EB3 are excluded because they behave as marks.
 */
const conjunctBoundary = /(?<=[\p{M}\u200d])(?![\u0e33\u0eb3])(?=\p{Lo})/u;

/**
 * Matches characters from writing systems such as Devanagari, where a virama sign joins consonants. Only such text
 * needs to be split again at `conjunctBoundary`.
 */
const mayBeConjunct = /[\u0900-\u0dff\u1000-\u1aff\u1b00-\u1cff\ua800-\uabff\u{11000}-\u{11fff}]/u;

/** Yields the characters (grapheme clusters) of a string in order. */
export function* iterateCharacters(text: string): Generator<string> {
  const isPlain = !mayBeConjunct.test(text);
  for (const segment of segmentInWindows(text)) {
    if (isPlain || segment.length < 3) yield segment;
    else yield* segment.split(conjunctBoundary);
  }
}

function* segmentGraphemes(text: string): Generator<string> {
  segmenter ??= new Intl.Segmenter("en", { granularity: "grapheme" });
  for (const { segment } of segmenter.segment(text)) yield segment;
}

/** The number of UTF-16 code units that are passed to the segmenter at a time. */
const windowSize = 512;

/**
 * Yields the grapheme clusters of a string. The string is processed in small chunks, because `Intl.Segmenter` takes
 * quadratic time and memory on long strings.
 *
 * The last cluster of a chunk may be incomplete, so the next chunk starts at that cluster.
 */
function* segmentInWindows(text: string): Generator<string> {
  let start = 0;
  let size = windowSize;
  while (start < text.length) {
    let end = Math.min(start + size, text.length);
    // Do not end the chunk in the middle of a surrogate pair, or each half would count as a separate character.
    if (end < text.length && /[\ud800-\udbff]/.test(text[end - 1]!)) end++;
    const part = text.slice(start, end);
    const last = end === text.length;
    let pending = "";
    const before = start;
    for (const segment of isSimpleAscii(part) ? part : segmentGraphemes(part)) {
      if (pending !== "") yield pending;
      start += pending.length;
      pending = segment;
    }
    if (last) {
      if (pending !== "") yield pending;
      return;
    }
    size = start === before ? size * 2 : windowSize;
  }
}

/** Checks whether each code unit is one character. Carriage returns are excluded because CRLF counts as one character. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern covers all of ASCII except the carriage return
const isSimpleAscii = (text: string): boolean => /^[\0-\x0c\x0e-\x7f]*$/.test(text);

/** Returns the number of characters (grapheme clusters) in a string. */
export function countCharacters(text: string): number {
  if (isSimpleAscii(text)) return text.length;
  let count = 0;
  for (const _ of iterateCharacters(text)) count++;
  return count;
}

/** Returns at most the first `count` characters (grapheme clusters) of a string. */
export function takeCharacters(text: string, count: number): string {
  if (isSimpleAscii(text)) return text.slice(0, count);
  let result = "";
  let left = count;
  for (const character of iterateCharacters(text)) {
    if (left-- <= 0) break;
    result += character;
  }
  return result;
}
