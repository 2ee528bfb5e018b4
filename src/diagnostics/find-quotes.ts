/** @module Finds the parts of a program's output that may come from a secret, although they are not a whole secret. */
import type { TextSpan } from "./string-masker.ts";

/** The length of the shortest fragment that counts as a quotation, whatever it consists of. */
const fragmentLength = 8;

/** Matches a word that is long enough to mask. */
const word = /[\p{L}\p{N}]{4,}/gu;

/**
 * Returns the positions of the fragments that an output shares with any of some texts, extended to whole words. The
 * cost is linear in the lengths of both.
 *
 * @param isSecret selects the shared fragments that count
 */
export function findFragments(
  output: string,
  texts: Iterable<string>,
  isSecret: (fragment: string) => boolean,
): readonly TextSpan[] {
  const offsets = new Map<string, number[]>();
  for (let at = 0; at + fragmentLength <= output.length; at++)
    offsets.getOrInsert(output.slice(at, at + fragmentLength), []).push(at);
  const isQuoted = new Uint8Array(output.length);
  for (const text of texts) {
    for (let at = 0; at + fragmentLength <= text.length; at++) {
      const fragment = text.slice(at, at + fragmentLength);
      const starts = offsets.get(fragment);
      if (starts === undefined) continue;
      offsets.delete(fragment);
      if (isSecret(fragment)) for (const start of starts) isQuoted.fill(1, start, start + fragmentLength);
    }
  }
  for (const [start, end] of findMatches(output, /[\p{L}\p{N}]+/gu))
    if (isQuoted.subarray(start, end).includes(1)) isQuoted.fill(1, start, end);
  return findMatches(isQuoted.join(""), /1+/g).map(([start, end]) => {
    const quote = output.slice(start, end);
    return [end - quote.trimStart().length, start + quote.trimEnd().length];
  });
}

/**
 * Returns the positions at which an output quotes texts of which any part may be secret. Apart from long fragments, these
 * are the words in the position of a value, and those with a digit. A short name such as `lisen` in `lisen 80;` is not.
 *
 * @param publicText text that is shown anyway, such as the path of the file
 */
export function findQuotes(
  output: string,
  texts: readonly string[],
  publicText: string,
): readonly TextSpan[] {
  const values = new Set<string>();
  const printed = new Set(output.match(word));
  for (const line of texts.flatMap((text) => text.split("\n"))) {
    const lastField =
      line
        .trimEnd()
        .split(/[\s=]+/)
        .findLast(Boolean) ?? "";
    const lastWords = lastField.startsWith("/") ? [] : (lastField.match(word) ?? []);
    const withDigits = (line.match(word) ?? []).filter((one) => /\d/.test(one));
    for (const one of [...lastWords, ...withDigits]) if (printed.has(one)) values.add(one);
  }
  const publicFragments = new Set(listFragments(` ${publicText} `));
  const publicWords = new Set(publicText.match(word));
  const isValue = (one: string): boolean => values.has(one) && !publicWords.has(one);
  const isSecret = (fragment: string): boolean => isSubstantial(fragment) && !publicFragments.has(fragment);
  return [
    ...findFragments(output, texts, isSecret),
    ...findMatches(output, word).filter((span) => isValue(output.slice(...span))),
  ];
}

const listFragments = (text: string): readonly string[] =>
  Array.from({ length: text.length - fragmentLength + 1 }, (_, at) => text.slice(at, at + fragmentLength));

/** Checks whether a fragment is more than indentation, and lies within one line. */
const isSubstantial = (fragment: string): boolean => !/\n|\s{4}/.test(fragment);

/** Returns the positions of the words that look like a hash, a token or encoded data, except in temporary file names. */
export const findRandomWords = (output: string): readonly TextSpan[] =>
  findMatches(output, /(?<!\.conn3x-|[A-Za-z\d+/$=])[A-Za-z\d+/$=]{12,}/g).filter((span) =>
    output
      .slice(...span)
      .split(/[/$=]/)
      .some((part) => part.length >= 12 && /[A-Za-z]\d+[A-Za-z]/.test(part)),
  );

const findMatches = (text: string, pattern: RegExp): readonly TextSpan[] =>
  Array.from(text.matchAll(pattern), ({ index, 0: match }) => [index, index + match.length]);
