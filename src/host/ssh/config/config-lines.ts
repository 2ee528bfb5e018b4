/**
 * @module The directives of an `ssh_config` file: keyword, words, line number. What they mean is decided elsewhere.
 */

/** One line of ssh_config(5) that says something. */
export interface ConfigLine {
  /** In lower case. */
  readonly keyword: string;
  /** The arguments, their quotes taken away. */
  readonly words: readonly string[];
  /** Everything after the keyword, as it stands: for commands, which go to a shell. */
  readonly raw: string;
  /** From 1. */
  readonly line: number;
}

/** A line that cannot be taken apart. */
export class UnclosedQuoteError extends Error {
  /** @param line from 1 */
  constructor(readonly line: number) {
    super(`line ${line} is missing a closing quote`);
  }
}

/** A fleet reads one file as often as it has hosts. */
const parseCache = new Map<string, readonly ConfigLine[]>();

/**
 * Reads line by line, since each line of the format stands for itself; one that is no directive says nothing.
 *
 * @throws UnclosedQuoteError
 */
export function parseConfig(text: string): readonly ConfigLine[] {
  const known = parseCache.get(text);
  if (known) return known;
  const lines = text.split(/\r?\n/).flatMap((source, index) => parseDirective(source, index + 1));
  parseCache.set(text, lines);
  return lines;
}

function parseDirective(source: string, line: number): ConfigLine[] {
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
