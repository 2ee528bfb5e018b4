/**
 * @module Finds the blocks that enclose a location in a configuration file, so that a diagnostic can show context such
 * as `in circuit "web", step "config"`.
 *
 * The module scans the text instead of parsing it, so it also works for files with syntax errors.
 */
import { identifierPattern } from "../values/lexical-rules.ts";
import type { SourceFile } from "./source.ts";
import { findHeredocEnd } from "./tokens.ts";

interface UnclosedHclBlock {
  /**
   * The block header, such as `step "config"`, or undefined if the brace opens an object literal or an interpolation.
   */
  readonly header: string | undefined;
  readonly start: number;
}

/** An HCL block that the scan has found. Its range extends from the block header to the closing brace. */
interface ScannedHclBlock {
  readonly header: string;
  readonly start: number;
  readonly end: number;
}

/** Matches the tokens that affect nesting outside strings: comments, heredoc openers, quotes, braces and newlines. */
const tokenInCode = new RegExp(
  String.raw`#[^\n]*|//[^\n]*|/\*[\s\S]*?(?:\*/|$)|<<-?(?<heredoc>${identifierPattern})\r?\n|["{}\n]`,
  "gu",
);
/** Matches the tokens that affect nesting inside a quoted template. Escapes are matched so that they are skipped. */
const tokenInQuotes = /\\.|\$\$\{|%%\{|[$%]\{|["\n]/gsu;
const blockHeader = new RegExp(
  String.raw`^${identifierPattern}(?:\s+(?:"(?:[^"\\]|\\.)*"|${identifierPattern}))*$`,
  "u",
);

/**
 * Returns the headers of the blocks that enclose `offset`, outermost first, such as `circuit "web"`, `step "config"`
 * and `file`. A block includes its header and its closing brace.
 */
export const enclosingBlocks = (file: SourceFile, offset: number): string[] =>
  getBlocks(file)
    .filter(({ start, end }) => start <= offset && offset < end)
    .map(({ header }) => header);

/** Caches the HCL blocks found in each file, so that a file with many diagnostics is scanned only once. */
const blockCache = new WeakMap<SourceFile, readonly ScannedHclBlock[]>();

function getBlocks(file: SourceFile): readonly ScannedHclBlock[] {
  return blockCache.getOrInsertComputed(file, () => findBlocks(file.text));
}

/** Returns all HCL blocks in the text, sorted by start offset. A block without a closing brace ends at `Infinity`. */
function findBlocks(text: string): readonly ScannedHclBlock[] {
  const found: ScannedHclBlock[] = [];
  const open: (UnclosedHclBlock | "quotes")[] = [];
  const close = (block: UnclosedHclBlock | "quotes" | undefined, end: number): void => {
    if (block === undefined || block === "quotes" || block.header === undefined) return;
    found.push({ header: block.header, start: block.start, end });
  };
  let statement = 0;
  let at = 0;
  while (at < text.length) {
    const quoted = open.at(-1) === "quotes";
    const token = findNextMatch(quoted ? tokenInQuotes : tokenInCode, text, at);
    if (token === undefined) break;
    at = token.index + token[0].length;
    if (token.groups?.heredoc !== undefined) at = findHeredocEnd(text, at, token.groups.heredoc);
    else if (token[0] === '"') quoted ? open.pop() : open.push("quotes");
    else if (quoted) {
      // An unterminated string is closed at the end of its line, so that it does not consume the rest of the file.
      if (token[0] === "\n") open.pop();
      else if (token[0] === "${" || token[0] === "%{") open.push({ header: undefined, start: token.index });
    } else if (token[0] === "{") {
      open.push({
        header: parseHeader(text.slice(statement, token.index)),
        start: skipWhitespace(text, statement),
      });
    } else if (token[0] === "}") close(open.pop(), at);
    if (!quoted && /^[{}\n]$/.test(token[0])) statement = at;
  }
  for (const block of open) close(block, Number.POSITIVE_INFINITY);
  return found.sort((a, b) => a.start - b.start);
}

function findNextMatch(pattern: RegExp, text: string, from: number): RegExpExecArray | undefined {
  pattern.lastIndex = from;
  return pattern.exec(text) ?? undefined;
}

function parseHeader(text: string): string | undefined {
  const header = text.trim();
  return blockHeader.test(header) ? header.replace(/\s+/g, " ") : undefined;
}

const skipWhitespace = (text: string, statement: number): number =>
  statement + (text.slice(statement).length - text.slice(statement).trimStart().length);
