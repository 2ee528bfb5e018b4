/** @module Splits the output of a program into lines and words. */

/** Returns the non-empty lines of a string, or an empty list if it is undefined. */
export const splitNonEmptyLines = (text: string | undefined): readonly string[] =>
  (text ?? "").split("\n").filter((line) => line !== "");

/** Splits a string at white space. Returns an empty list if it is undefined. */
export const splitWords = (text: string | undefined): readonly string[] => text?.match(/[^ \t\r\n]+/g) ?? [];
