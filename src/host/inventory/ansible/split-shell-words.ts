/** @module Splits a command line into words, as Ansible does for inventories and for its `command` module. */
import { inventoryErrorAt } from "../inventory-error.ts";

/**
 * Splits a line like Python's `shlex.split`, and removes the quotes.
 *
 * @param comments whether an unquoted `#` ends the line
 * @throws InventoryError if a quote is not closed
 */
export function splitShellWords(line: string, location: string, { comments = true } = {}): readonly string[] {
  const words: string[] = [];
  let inWord = false;
  for (const [token, single, double, escaped, bare] of line.matchAll(
    /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|(#|[^ \t\r\n'"\\#]+)|./gs,
  )) {
    if (comments && token === "#") break;
    const text = single ?? double?.replace(/\\(["\\])/g, "$1") ?? escaped ?? bare;
    if (text !== undefined) words.push(inWord ? words.pop() + text : text);
    else if (token.trim() !== "") throw inventoryErrorAt(location, "a closing quote is missing");
    inWord = text !== undefined;
  }
  return words;
}
