/**
 * @module Splits a line as Python's `shlex.split` does, which Ansible uses for hosts' lines and for arguments of `ssh`.
 */
import { errorAt } from "../inventory-error.ts";

/**
 * The words without their quotes, up to a `#` outside of quotes.
 *
 * @throws InventoryError when a quote is not closed
 */
export function shellWords(line: string, location: string): readonly string[] {
  const words: string[] = [];
  let inWord = false;
  for (const [token, single, double, escaped, bare] of line.matchAll(
    /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\#]+)|./gs,
  )) {
    if (token === "#") break;
    const text = single ?? double?.replace(/\\(["\\])/g, "$1") ?? escaped ?? bare;
    if (text !== undefined) words.push(inWord ? words.pop() + text : text);
    else if (token.trim() !== "") throw errorAt(location, "a quote is not closed");
    inWord = text !== undefined;
  }
  return words;
}
