/** @module Formats names as a list in a sentence. */

/** The number of names that an abbreviated list shows before "and N more". */
const maxListedNames = 3;

/**
 * Formats names as an English list, such as `a and b` or `a, b and c`. Long lists are abbreviated, as in
 * `a, b, c and 4 more`.
 */
export function formatNameList(names: readonly string[]): string {
  if (names.length > maxListedNames + 1) {
    return `${names.slice(0, maxListedNames).join(", ")} and ${names.length - maxListedNames} more`;
  }
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}
