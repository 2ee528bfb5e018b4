/**
 * @module Output of a host in a form that is safe in messages.
 */

/** Longest excerpt. */
const longest = 300;

/** On one line, without control characters, and short: the end of it counts most. */
export function printable(text: string): string {
  const clean = text.replace(/[^\p{L}\p{N}\p{P}\p{S} ]+/gu, " ").trim();
  return clean.length > longest ? `…${lastWords(clean, longest)}` : clean;
}

/**
 * Returns at most the last `length` characters of a text. A word that the cut goes through is dropped, because it may be the
 * end of a secret, which could no longer be recognised and masked.
 */
export const lastWords = (text: string, length: number): string =>
  text.length > length ? text.slice(-length - 1).replace(/^\S*\s?/, "") : text;
