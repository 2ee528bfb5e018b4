/** @module Reusable validators for the `check` option in a setting's schema. */
import type { Show } from "../../values/schema/schema.ts";

/**
 * Validates the value of a setting. Returns undefined if it is valid, or else a message that continues a sentence
 * starting with the setting's name, such as "must not be empty".
 */
export type Check<T> = (value: T, show: Show) => string | undefined;

/**
 * Matches every character that some program treats as a line break. The list is that of Python's `str.splitlines`,
 * which pip and other tools use. systemd and the Unicode line breaking rules use subsets of it.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: The pattern is meant to match control characters.
const lineBreaks = /[\n\v\f\r\x1c-\x1e\x85\u2028\u2029]/g;

/** Checks whether a string contains a character that some program treats as a line break. */
export const hasLineBreak = (text: string): boolean => text.search(lineBreaks) >= 0;

/**
 * Returns a check that requires a string to match a pattern. If the pattern rejects a line feed, the check also rejects
 * all other line break characters.
 *
 * @param expected a description of valid values, which completes the phrase "must be …"
 */
export const matching =
  (pattern: RegExp, expected: string): Check<string> =>
  (value, show) =>
    typeof value === "string" && pattern.test(value) && pattern.test(value.replace(lineBreaks, "\n"))
      ? undefined
      : `must be ${expected}${show(`, not ${JSON.stringify(value)}`)}`;

/** Rejects a string that contains a line break. */
export const rejectLineBreaks: Check<string> = (text) =>
  hasLineBreak(text) ? "must not contain line breaks" : undefined;

/** Requires a single line that is not blank. */
export const singleLine = matching(/^(?=.*\S).*$/, "a single non-empty line");

/** Returns a check that requires an integer between the given minimum and 2³¹ − 1. */
export const wholeNumber =
  (minimum: number): Check<number> =>
  (value) =>
    Number.isInteger(value) && value >= minimum && value < 2 ** 31
      ? undefined
      : `must be a whole number of at least ${minimum}`;

/** Runs the checks in order and returns the first problem. A later check can rely on the earlier ones. */
export const allOf =
  <T>(...checks: readonly Check<T>[]): Check<T> =>
  (value, show) =>
    checks.reduce<string | undefined>((problem, check) => problem ?? check(value, show), undefined);

/**
 * Returns the first problem found among the keys or elements of a collection.
 *
 * @param part the noun for one item in the message, including its article, such as "an element"
 */
function findInvalidPart(
  part: string,
  values: readonly string[],
  check: Check<string>,
  show: Show,
): string | undefined {
  const problem = values
    .map((value) => (typeof value === "string" ? check(value, show) : "must not be null"))
    .find(Boolean);
  return problem && `has ${part} that ${problem}`;
}

/** Applies a check to each element of a list. No element may be null. */
export const each =
  (check: Check<string>): Check<readonly string[]> =>
  (values, show) =>
    findInvalidPart("an element", values, check, show);

/** Applies checks to the keys and to the values of a map. No value may be null. */
export const entries =
  (key: Check<string>, value: Check<string>): Check<Readonly<Record<string, string>>> =>
  (map, show) =>
    findInvalidPart("a key", Object.keys(map), key, show) ?? each(value)(Object.values(map), show);

/** Rejects a map with a null value. Put it first in {@link allOf}, so that the later checks receive only strings. */
export const rejectNullValues: Check<Readonly<Record<string, string>>> = entries(
  () => undefined,
  () => undefined,
);

/**
 * Rejects a URL that contains credentials, because URLs appear in plans, states and error messages. An HTTP user name is
 * rejected too, since it may be a token.
 *
 * @param instead advice on where the credentials belong
 */
export function rejectUrlCredentials(url: string, instead: string): string | undefined {
  if (/^[a-z][a-z\d+.-]*:\/\/[^/@]*:[^/]*@/i.test(url)) return `must not contain a password: ${instead}`;
  return /^(?:[a-z]+\+)*https?:\/\/[^/?#]*@/i.test(url)
    ? `must not contain a token or user name before "@": ${instead}`
    : undefined;
}

/**
 * Checks an HTTP or HTTPS URL. It rejects credentials, and unescaped characters that are special in curl's configuration.
 *
 * @param instead advice on where the credentials belong
 */
export function checkHttpUrl(url: string, show: Show, instead: string): string | undefined {
  const login = rejectUrlCredentials(url, instead);
  if (login !== undefined) return login;
  if (!/^https?:\/\/[^/]/.test(url)) return `must start with http:// or https://${show(`, not "${url}"`)}`;
  return /[\s"\\\p{Cc}]/u.test(url)
    ? "must not contain white space, quotes or backslashes. Encode them as %20, %22 and %5C"
    : undefined;
}
