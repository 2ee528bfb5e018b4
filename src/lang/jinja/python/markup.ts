/**
 * @module Detects where Jinja2's `Markup` type would change a result. The filters `escape`, `safe` and `tojson` return
 * this kind of string, which escapes HTML in the strings that are combined with it, and which is not escaped twice.
 * Conn3x has only plain strings, so it records the results of these filters and rejects such a use.
 */
import { failUnsupported } from "./marker.ts";

const markup = new Set<string>();

/** Records that a string would have the type `Markup`, and returns it. */
export function recordMarkup(text: string): string {
  if (text) markup.add(text);
  return text;
}

/** Fails if `subject` may be markup and `other` contains a character that HTML escapes. */
export function checkMarkup(subject: string, other: string): void {
  if (markup.size > 0 && markup.has(subject) && /[&<>"']/.test(other))
    failUnsupported(
      'Combining the result of "escape", "safe" or "tojson" with HTML characters',
      'Join strings with "~", or use "to_json".',
    );
}

/** Forgets the recorded strings at the end of an evaluation. */
export function clearMarkup(): void {
  if (markup.size > 0) markup.clear();
}
