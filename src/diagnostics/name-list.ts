/** @module Formats names as a list in a sentence. */

/** The number of names that an abbreviated list shows before "and N more". */
const maxListedNames = 3;

/** The maximum number of hosts that a message lists by name. */
const maxListedHosts = 20;

/** Formats host names as `a, b, c`. A long list ends with `and 4 more`. */
export function formatHostList(hosts: readonly string[]): string {
  const more = hosts.length > maxListedHosts ? ` and ${hosts.length - maxListedHosts} more` : "";
  return hosts.slice(0, maxListedHosts).join(", ") + more;
}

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
