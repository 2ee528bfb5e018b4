/** @module Splits an `ssh_config` file into directives without interpreting them. */

/** One directive in an `ssh_config` file. */
export interface SshConfigDirective {
  /** The keyword in lower case. */
  readonly keyword: string;
  /** The arguments with their quotes removed. */
  readonly words: readonly string[];
  /** The unparsed text after the keyword, for commands that are passed to a shell. */
  readonly raw: string;
  /** The line number, starting at 1. */
  readonly line: number;
}

/** The error for an `ssh_config` line that is missing a closing quote. */
export class UnclosedQuoteError extends Error {
  readonly line: number;

  /** @param line the line number, starting at 1 */
  constructor(line: number) {
    super(`line ${line} is missing a closing quote`);
    this.line = line;
  }
}

/** Caches parsed `ssh_config` files, keyed by their content, so that a file is not parsed again for every host. */
const parseCache = new Map<string, readonly SshConfigDirective[]>();

/**
 * Parses the content of an `ssh_config` file. Lines that contain no directive are skipped.
 * @throws UnclosedQuoteError if a line is missing a closing quote
 */
export function parseConfig(text: string): readonly SshConfigDirective[] {
  return parseCache.getOrInsertComputed(text, () =>
    text.split(/\r?\n/).flatMap((source, index) => parseDirective(source, index + 1)),
  );
}

function parseDirective(source: string, line: number): SshConfigDirective[] {
  const [, , keyword = "", raw = ""] = /^\s*("?)([A-Za-z0-9]+)\1(?:\s*=\s*|\s+)(.*?)\s*$/.exec(source) ?? [];
  if (keyword === "" || raw === "") return [];
  const words = splitWords(raw);
  if (words === undefined) throw new UnclosedQuoteError(line);
  return words.length === 0 ? [] : [{ keyword: keyword.toLowerCase(), words, raw, line }];
}

/**
 * Splits arguments at white space, removes quotes and escapes, and drops a trailing comment.
 *
 * Source: `argv_split` in OpenSSH's misc.c.
 *
 * @returns undefined if a quote is not closed
 */
function splitWords(text: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (const [token] of text.matchAll(/\\['"\\ ]|./gs)) {
    if (word === undefined && token === "#") break;
    if (quote === "" && /^[ \t]$/.test(token)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    word ??= "";
    if (token === quote) quote = "";
    else if (quote === "" && /^['"]$/.test(token)) quote = token;
    else word += quote !== "" && token === "\\ " ? token : token.at(-1);
  }
  if (quote !== "") return undefined;
  return word === undefined ? words : [...words, word];
}
