/**
 * @module A single-pass JSON scanner. The caller reads each value as a string, a number literal or raw source text, and
 * can get its offsets. Source: RFC 8259.
 */
import { replaceLoneSurrogates } from "../lexical-rules.ts";
import { type ExpectedJsonToken, JsonSyntaxError, maxNestingDepth } from "./json-syntax-error.ts";

export type JsonValueType = "object" | "array" | "string" | "number" | "bool" | "null";

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const openBracket = 0x5b;
const closeBracket = 0x5d;
/** Characters below this code are control characters, which must be escaped in JSON strings. */
const firstPrintable = 0x20;

/** The source of a regular expression that matches a JSON number. */
export const numberPattern = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?`;
const numberToken = new RegExp(numberPattern, "y");
const wordToken = /(?:true|false|null)(?![\w$])/y;
const escapeToken = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;

const plainCharacters = String.raw`[^"\\\0-\x1f]*`;
/** The source of a regular expression that matches a JSON string with at most 200 escape sequences. */
export const stringPattern = `"${plainCharacters}(?:${escapeToken.source}${plainCharacters}){0,200}"`;
/**
 * Matches consecutive object members whose values are strings or literals, each with its comma. The repetitions are
 * bounded, because each one uses stack space in the regular expression engine.
 */
const simpleMembers = new RegExp(
  String.raw`(?:"${plainCharacters}": ?(?:null|${stringPattern}|true|false),[ \n]*){0,200}`,
  "y",
);

/**
 * Scans a JSON document one value at a time. The reading methods consume the next value and throw a JsonSyntaxError if
 * it is invalid. {@link raw} and {@link skip} check only that brackets and quotes are balanced.
 */
export class JsonScanner {
  readonly text: string;
  #at = 0;
  #end = 0;
  #depth = 0;

  constructor(text: string) {
    this.text = text;
    this.#skipSpace();
  }

  /** The offset of the next value. */
  get position(): number {
    return this.#at;
  }

  /** The offset just after the last token that was read, excluding trailing whitespace. */
  get end(): number {
    return this.#end;
  }

  /** Returns the JSON type of the next value based on its first character. An invalid character yields `number`. */
  kind(): JsonValueType {
    switch (this.text.charCodeAt(this.#at)) {
      case openBrace:
        return "object";
      case openBracket:
        return "array";
      case quote:
        return "string";
      case 0x74:
      case 0x66:
        return "bool";
      case 0x6e:
        return "null";
      default:
        return "number";
    }
  }

  /**
   * Reads an object.
   *
   * @param member called for each member with its key and the key's source offsets. It must consume the member's value.
   */
  object(member: (key: string, start: number, end: number) => void): void {
    this.#items(openBrace, closeBrace, () => {
      const start = this.#at;
      if (this.text.charCodeAt(start) !== quote) this.#fail("key");
      const key = this.string();
      const end = this.#end;
      this.#expect(colon, "colon");
      member(key, start, end);
    });
  }

  /**
   * Reads an array.
   *
   * @param element called for each element. It must consume the element.
   */
  array(element: () => void): void {
    this.#items(openBracket, closeBracket, element);
  }

  string(): string {
    const start = this.#at;
    if (this.text.charCodeAt(start) !== quote) this.#fail("string");
    // This is a fast path, because most strings are short and contain no escape sequences.
    for (let at = start + 1; ; at++) {
      const code = this.text.charCodeAt(at);
      if (code === quote) {
        this.#pass(at + 1);
        return this.text.slice(start + 1, at);
      }
      if (code === backslash) return this.#escapedString(start, at);
      // The negated comparison also catches NaN, which `charCodeAt` returns at the end of the input.
      if (!(code >= firstPrintable)) throw new JsonSyntaxError("closingQuote", at, start);
    }
  }

  /** Reads a number and returns its source text. */
  number(): string {
    return this.#token(numberToken);
  }

  /** Reads one of the literals `true`, `false` and `null`. */
  word(): boolean | null {
    // `null` has a fast path, because about half of the settings in a state file are null.
    const next = this.#at + 4;
    if (
      this.text.startsWith("null", this.#at) &&
      (next === this.text.length || endsWord(this.text.charCodeAt(next)))
    ) {
      this.#pass(next);
      return null;
    }
    const word = this.#token(wordToken);
    return word === "null" ? null : word === "true";
  }

  /** Reads the next value with `JSON.parse`, so numbers become doubles. */
  plain(): unknown {
    const start = this.#at;
    const text = this.raw();
    try {
      return JSON.parse(text);
    } catch {
      throw new JsonSyntaxError("value", start);
    }
  }

  /** Consumes the next value and returns its source text. */
  raw(): string {
    const start = this.#at;
    this.skip();
    return this.text.slice(start, this.#end);
  }

  /** Consumes the next value and returns its source text. Unlike {@link raw}, it checks the complete syntax. */
  validated(): string {
    const [start, depth] = [this.#at, this.#depth];
    // The nesting limit applies to the value alone, as it does when the text is parsed later.
    this.#depth = 0;
    this.#validate();
    this.#depth = depth;
    return this.text.slice(start, this.#end);
  }

  /**
   * Consumes the next tokens if they have the given source text, which is much faster than scanning them again.
   *
   * @param source text that is known to be valid at this position, and does not end in a number or a literal
   * @returns whether the tokens were consumed
   */
  skipIfEqual(source: string): boolean {
    const end = this.#at + source.length;
    // V8 compares equal-length strings in blocks, whereas `startsWith` compares one character at a time.
    if (this.text.slice(this.#at, end) !== source) return false;
    this.#pass(end);
    return true;
  }

  /** Consumes the next tokens if they match a sticky regular expression, which must only accept valid syntax. */
  match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.text);
    if (match !== null) this.#pass(pattern.lastIndex);
    return match;
  }

  /** Returns to an earlier {@link position} within the current object or array. */
  rewind(position: number): void {
    this.#at = position;
  }

  /** Skips the next value. */
  skip(): void {
    const first = this.text.charCodeAt(this.#at);
    this.#pass(
      first === quote
        ? this.#stringEnd(this.#at)
        : first === openBrace || first === openBracket
          ? this.#bracketsEnd()
          : this.#wordEnd(),
    );
  }

  /** Returns the source text that has been consumed since an offset, which may include trailing whitespace. */
  since(position: number): string {
    return this.text.slice(position, this.#at);
  }

  /** Throws a JsonSyntaxError unless the whole input has been consumed. */
  finish(): void {
    if (this.#at < this.text.length) this.#fail("end");
  }

  #validate(): void {
    const kind = this.kind();
    if (kind === "object") this.#items(openBrace, closeBrace, () => this.#validateMembers());
    else if (kind === "array") this.array(() => this.#validate());
    else if (kind === "string") this.string();
    else if (kind === "number") this.number();
    else this.word();
  }

  /** Consumes any number of simple members, and then one member of any type. */
  #validateMembers(): void {
    simpleMembers.lastIndex = this.#at;
    simpleMembers.test(this.text);
    this.#pass(simpleMembers.lastIndex);
    if (this.text.charCodeAt(this.#at) !== quote) this.#fail("key");
    this.string();
    this.#expect(colon, "colon");
    this.#validate();
  }

  #items(open: number, close: number, item: () => void): void {
    if (++this.#depth > maxNestingDepth) this.#fail("lessNesting");
    this.#expect(open, open === openBrace ? "object" : "array");
    const itemOrEnd = open === openBrace ? "itemOrEndOfObject" : "itemOrEndOfArray";
    if (this.text.charCodeAt(this.#at) !== close) {
      item();
      while (this.text.charCodeAt(this.#at) === comma) {
        this.#expect(comma, itemOrEnd);
        item();
      }
    }
    this.#expect(close, itemOrEnd);
    this.#depth--;
  }

  #escapedString(start: number, first: number): string {
    let text = this.text.slice(start + 1, first);
    let from = first;
    for (let at = first; ; ) {
      const code = this.text.charCodeAt(at);
      if (code === backslash) {
        escapeToken.lastIndex = at;
        const written = escapeToken.exec(this.text)?.[0];
        if (written === undefined) throw new JsonSyntaxError("escape", at);
        text += this.text.slice(from, at) + (JSON.parse(`"${written}"`) as string);
        at += written.length;
        from = at;
      } else if (code === quote) {
        this.#pass(at + 1);
        return replaceLoneSurrogates(text + this.text.slice(from, at));
      } else if (code >= firstPrintable) {
        at++;
      } else {
        throw new JsonSyntaxError("closingQuote", at, start);
      }
    }
  }

  /**
   * Returns the offset after a string's closing quote, which is the first quote preceded by an even number of
   * backslashes.
   */
  #stringEnd(start: number): number {
    for (let end = this.text.indexOf('"', start + 1); end !== -1; ) {
      let before = end;
      while (this.text.charCodeAt(before - 1) === backslash) before--;
      if ((end - before) % 2 === 0) return end + 1;
      end = this.text.indexOf('"', end + 1);
    }
    throw new JsonSyntaxError("closingQuote", this.text.length, start);
  }

  #bracketsEnd(): number {
    const { text } = this;
    let at = this.#at;
    let depth = 0;
    do {
      const code = text.charCodeAt(at);
      if (code === quote) {
        at = this.#stringEnd(at);
        continue;
      }
      if (code === openBrace || code === openBracket) depth++;
      else if (code === closeBrace || code === closeBracket) depth--;
      else if (Number.isNaN(code)) throw new JsonSyntaxError("value", at);
      at++;
    } while (depth > 0);
    return at;
  }

  #wordEnd(): number {
    let at = this.#at;
    while (at < this.text.length && !endsWord(this.text.charCodeAt(at))) at++;
    if (at === this.#at) this.#fail("value");
    return at;
  }

  #token(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const token = pattern.exec(this.text)?.[0];
    if (token === undefined) this.#fail("value");
    this.#pass(this.#at + token.length);
    return token;
  }

  #expect(code: number, expected: ExpectedJsonToken): void {
    if (this.text.charCodeAt(this.#at) !== code) this.#fail(expected);
    this.#pass(this.#at + 1);
  }

  #pass(end: number): void {
    this.#at = end;
    this.#end = end;
    // Most documents have no whitespace between tokens.
    if (this.text.charCodeAt(end) <= 0x20) this.#skipSpace();
  }

  #skipSpace(): void {
    const { text } = this;
    let at = this.#at;
    while (isSpace(text.charCodeAt(at))) at++;
    this.#at = at;
  }

  #fail(expected: ExpectedJsonToken): never {
    throw new JsonSyntaxError(expected, this.#at);
  }
}

const isSpace = (code: number): boolean => code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;

const endsWord = (code: number): boolean =>
  code === comma || code === colon || code === closeBrace || code === closeBracket || isSpace(code);
