/**
 * @module Splits what a tool printed into lines and words.
 */

/** The lines that are not empty; none for a missing text. */
export const rowsOf = (text: string | undefined): readonly string[] =>
  (text ?? "").split("\n").filter((line) => line !== "");

/** The words of a text. */
export const wordsOf = (text: string | undefined): readonly string[] => text?.match(/[^ \t\r\n]+/g) ?? [];
