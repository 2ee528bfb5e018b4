import { escapeRegExp } from "../../regexp/escape-regexp.ts";
import { JinjaError, type JinjaLocation } from "../jinja-error.ts";
import { isSpace, stripEnd } from "../python/whitespace.ts";
import type { SyntaxOptions } from "./syntax-options.ts";

/** A token inside a tag. The text of a string is its decoded value. Each tag has a last token of the type `end`. */
export interface Token {
  readonly type: "name" | "string" | "integer" | "float" | "operator" | "end";
  readonly text: string;
  readonly line: number;
}

/** Literal text, or the content of a `{{ }}` or `{% %}` tag. */
export type Segment = { readonly line: number; readonly source: string } & (
  | { readonly kind: "text" }
  | { readonly kind: "expression" | "statement"; readonly tokens: readonly Token[] }
);

export interface LexerOptions {
  readonly syntax: SyntaxOptions;
  readonly origin: JinjaLocation;
  /** Whether a backslash in a string inside `{{ }}` is an ordinary character. Ansible does this for strings in YAML. */
  readonly literalBackslashes: boolean;
}

const digits = "\\d+(?:_\\d+)*";
const tokenPatterns = [
  ["float", new RegExp(`(?<!\\.)${digits}(?:(?:\\.${digits})?e[+-]?${digits}|\\.${digits})`, "iy")],
  ["integer", /0b(?:_?[01])+|0o(?:_?[0-7])+|0x(?:_?[\da-f])+|[1-9](?:_?\d)*|0(?:_?0)*/iy],
  ["name", /[\p{XID_Start}_]\p{XID_Continue}*/uy],
  ["string", /'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"/sy],
  ["operator", /\/\/|\*\*|[=!<>]=|[-+/*%~[\](){}<>=.:|,;]/y],
] as const;

const escapes = new Map([..."\\'\"abfnrtv"].map((letter, i) => [letter, "\\'\"\x07\b\f\n\r\t\v".charAt(i)]));

/** Splits a template into text and tags. It removes comments and applies whitespace control by the rules of Jinja2. */
export function tokenize(source: string, options: LexerOptions): Segment[] {
  const lines = source.replace(/\r\n?/g, "\n");
  const text = !options.syntax.keep_trailing_newline && lines.endsWith("\n") ? lines.slice(0, -1) : lines;
  return new Lexer(text, options).readTemplate();
}

/** Splits an expression without delimiters, such as a `when` condition, into tokens. */
export function tokenizeExpression(source: string, options: LexerOptions): Token[] {
  return new Lexer(source.replace(/\r\n?/g, "\n"), options).readTokens(undefined, options.literalBackslashes);
}

class Lexer {
  private position = 0;
  private line: number;
  private readonly segments: Segment[] = [];
  private readonly source: string;
  private readonly options: LexerOptions;

  constructor(source: string, options: LexerOptions) {
    this.source = source;
    this.options = options;
    this.line = options.origin.line;
  }

  readTemplate(): Segment[] {
    const { syntax, literalBackslashes } = this.options;
    const starts = [syntax.variable_start_string, syntax.block_start_string, syntax.comment_start_string];
    starts.sort((a, b) => b.length - a.length);
    const opening = new RegExp(`(${starts.map(escapeRegExp).join("|")})([-+]?)`, "g");
    for (let tag = this.find(opening); tag; tag = this.find(opening)) {
      const isExpression = tag[1] === syntax.variable_start_string;
      this.addText(tag.index, tag[2], !isExpression);
      this.advance(tag.index + tag[0].length);
      if (tag[1] === syntax.comment_start_string) this.skipComment();
      else if (isExpression) this.readTag("expression", syntax.variable_end_string, literalBackslashes);
      else if (!this.readRaw()) this.readTag("statement", syntax.block_end_string, false);
    }
    this.addText(this.source.length, "", false);
    return this.segments;
  }

  /** Reads tokens up to the closing delimiter, or without a delimiter up to the end of the source. */
  readTokens(closing: RegExp | undefined, literalBackslashes: boolean): Token[] {
    const tokens: Token[] = [];
    for (let depth = 0; ;) {
      this.skipWhitespace();
      const isAtEnd = this.position === this.source.length;
      if (closing ? depth <= 0 && this.find(closing) : isAtEnd) break;
      if (isAtEnd) this.fail("A tag or a bracket is not closed.", tokens[0]?.line);
      const token = this.readToken(literalBackslashes);
      if (token.type === "operator" && "([{".includes(token.text)) depth++;
      if (token.type === "operator" && ")]}".includes(token.text)) depth--;
      tokens.push(token);
    }
    tokens.push({ type: "end", text: "", line: this.line });
    return tokens;
  }

  private readToken(literalBackslashes: boolean): Token {
    const { line } = this;
    for (const [type, pattern] of tokenPatterns) {
      const text = this.find(pattern)?.[0];
      if (text === undefined) continue;
      this.advance(this.position + text.length);
      if (type !== "string") return { type, text, line };
      const content = text.slice(1, -1).replaceAll("\n", this.options.syntax.newline_sequence);
      return { type, text: literalBackslashes ? content : this.decodeEscapes(content), line };
    }
    return this.fail("A tag contains an unexpected character or an unclosed string.");
  }

  private decodeEscapes(text: string): string {
    const pattern = /\\(?:([0-7]{1,3})|(x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8})|(.))/gs;
    return text.replace(pattern, (all, octal?: string, hex?: string, letter = "") => {
      if (letter === "\n") return "";
      if (/[^xuUN\x80-\uffff]/.test(letter)) return escapes.get(letter) ?? all;
      const code = octal ? Number.parseInt(octal, 8) : Number.parseInt(hex?.slice(1) ?? "", 16);
      const isValid = code < 0xd800 || (code > 0xdfff && code <= 0x10ffff);
      return isValid ? String.fromCodePoint(code) : this.fail("A string has an unsupported escape sequence.");
    });
  }

  private readTag(kind: "expression" | "statement", end: string, literalBackslashes: boolean): void {
    const { line, position } = this;
    const closing = new RegExp(`(${kind === "statement" ? "[-+]" : "-"}?)${escapeRegExp(end)}`, "y");
    const tokens = this.readTokens(closing, literalBackslashes);
    this.segments.push({ kind, tokens, line, source: this.source.slice(position, this.position).trim() });
    const match = this.find(closing)!;
    this.closeTag(match, match[1], kind === "statement");
  }

  private skipComment(): void {
    const match = this.find(
      new RegExp(`([-+]?)${escapeRegExp(this.options.syntax.comment_end_string)}`, "g"),
    );
    if (!match) this.fail("A comment is not closed.");
    this.closeTag(match, match[1], true);
  }

  private readRaw(): boolean {
    const { block_start_string, block_end_string } = this.options.syntax;
    const [start, end] = [escapeRegExp(block_start_string), escapeRegExp(block_end_string)];
    const opening = this.find(new RegExp(`\\s*raw\\s*(-?)${end}`, "y"));
    if (!opening) return false;
    this.closeTag(opening, opening[1], false);
    const closing = this.find(new RegExp(`${start}([-+]?)\\s*endraw\\s*([-+]?)${end}`, "g"));
    if (!closing) this.fail('A "raw" block is not closed.');
    this.addText(closing.index, closing[1], true);
    this.closeTag(closing, closing[2], true);
    return true;
  }

  private closeTag(match: RegExpExecArray, sign: string | undefined, isBlock: boolean): void {
    this.advance(match.index + match[0].length);
    if (sign === "-") this.skipWhitespace();
    else if (!sign && isBlock && this.options.syntax.trim_blocks && this.source[this.position] === "\n")
      this.advance(this.position + 1);
  }

  private addText(end: number, sign: string | undefined, isBeforeBlock: boolean): void {
    const { lstrip_blocks, newline_sequence } = this.options.syntax;
    let text = this.source.slice(this.position, end);
    if (sign === "-") text = stripEnd(text);
    else if (!sign && isBeforeBlock && lstrip_blocks) {
      const lineStart = text.lastIndexOf("\n") + 1;
      const startsLine = lineStart > 0 || this.position === 0 || this.source[this.position - 1] === "\n";
      if (startsLine && stripEnd(text.slice(lineStart)) === "") text = text.slice(0, lineStart);
    }
    if (text)
      this.segments.push({ kind: "text", source: text.replaceAll("\n", newline_sequence), line: this.line });
    this.advance(end);
  }

  private skipWhitespace(): void {
    while (isSpace(this.source.charAt(this.position))) this.advance(this.position + 1);
  }

  private find(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.position;
    return pattern.exec(this.source);
  }

  private advance(end: number): void {
    for (; this.position < end; this.position++) if (this.source[this.position] === "\n") this.line++;
  }

  private fail(reason: string, line = this.line): never {
    throw new JinjaError("syntax", reason, { file: this.options.origin.file, line });
  }
}
