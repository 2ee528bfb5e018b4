/** The characters of Python's `str.isspace`, for use in a character class. JavaScript's `\s` differs from them. */
export const whitespaceClass =
  "\\t-\\r\\x1c-\\x20\\x85\\xa0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000";

const whitespace = new RegExp(`[${whitespaceClass}]`);

/** Returns whether a character is whitespace in Python. */
export const isSpace = (character: string): boolean => whitespace.test(character);

/** Removes whitespace from the start of a string, like `str.lstrip`. */
export function stripStart(text: string): string {
  let start = 0;
  while (isSpace(text.charAt(start))) start++;
  return text.slice(start);
}

/** Removes whitespace from the end of a string, like `str.rstrip`. */
export function stripEnd(text: string): string {
  let end = text.length;
  while (isSpace(text.charAt(end - 1))) end--;
  return text.slice(0, end);
}

/** Removes whitespace from both ends of a string, like `str.strip`. */
export const strip = (text: string): string => stripStart(stripEnd(text));
