/**
 * @module Splits a JSON document into pieces, which `JSON.parse` then checks and decodes. The document can therefore be
 * larger than a string, and the caller can keep the source text of a number or of any other value. Source: RFC 8259.
 */
import { constants } from "node:buffer";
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

const numberToken = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const wordToken = /(?:true|false|null)(?![\w$])/y;
/** Matches a valid escape sequence, or captures what cannot occur in a string. */
const escapeOrFault = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})|(\\|[^ -\uffff]|$)/g;

/** The number of bytes by which the window advances. */
const windowBytes = 2 ** 16;

/**
 * Scans a JSON document one value at a time. The reading methods consume the next value and throw a JsonSyntaxError if
 * it is invalid. {@link raw} and {@link skip} check only that brackets and quotes are balanced.
 */
export class JsonScanner {
  readonly #source: string | Buffer;
  /** The whole of a string, or a part of a buffer with one character for each byte. */
  #window: string;
  /** The offset of the window in the source. */
  #base = 0;
  /** The offset of the next token in the window. */
  #at = 0;
  #end = 0;
  #depth = 0;

  /** @param source the document as a string, or in UTF-8, in which case all offsets count bytes */
  constructor(source: string | Buffer) {
    this.#source = source;
    this.#window = typeof source === "string" ? source : "";
    this.#pass(0);
  }

  /** The offset of the next value. */
  get position(): number {
    return this.#base + this.#at;
  }

  /** The offset just after the last token that was read, excluding trailing whitespace. */
  get end(): number {
    return this.#end;
  }

  /** Returns the JSON type of the next value based on its first character. An invalid character yields `number`. */
  kind(): JsonValueType {
    switch (this.#peek()) {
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
      const start = this.position;
      if (this.#peek() !== quote) this.#fail("key");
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
    if (this.#peek() !== quote) this.#fail("string");
    const text = this.#window;
    const start = this.#at + 1;
    let at = start;
    // Most strings are printable ASCII without escape sequences, and need no decoding.
    while (isPlain(text.charCodeAt(at))) at++;
    if (text.charCodeAt(at) !== quote) return this.#decodeString();
    this.#pass(at + 1);
    return text.slice(start, at);
  }

  /** Reads a number and returns its source text. */
  number(): string {
    return this.#token(numberToken);
  }

  /** Reads one of the literals `true`, `false` and `null`. */
  word(): boolean | null {
    const word = this.#token(wordToken);
    return word === "null" ? null : word === "true";
  }

  /** Reads the next value with `JSON.parse`, so numbers become doubles. */
  plain(): unknown {
    const start = this.position;
    return parsePiece(this.raw(), start);
  }

  /** Consumes the next value and returns its source text. */
  raw(): string {
    const start = this.position;
    this.skip();
    return this.since(start);
  }

  /** Consumes the next value and returns its source text. Unlike {@link raw}, it checks the complete syntax. */
  validated(): string {
    const start = this.position;
    const text = this.raw();
    parsePiece(text, start);
    return text;
  }

  /**
   * Consumes the next value if it has the given source text, which is much faster than scanning it. It may miss a match.
   *
   * @param source a valid string, array or object in ASCII
   * @returns whether the value was consumed
   */
  skipIfEqual(source: string): boolean {
    const end = this.#at + source.length;
    // V8 compares equal-length strings in blocks, whereas `startsWith` compares one character at a time.
    if (this.#window.slice(this.#at, end) !== source) return false;
    this.#pass(end);
    return true;
  }

  /** Skips the next value. */
  skip(): void {
    const end = this.#loadValue();
    if (end === this.#at) this.#fail("value");
    if (end <= this.#window.length) this.#pass(end);
    else {
      const expected = this.#peek() === quote ? "closingQuote" : "value";
      throw new JsonSyntaxError(expected, this.#base + this.#window.length, this.position);
    }
  }

  /** Returns the source text that has been consumed since an offset. */
  since(position: number): string {
    const source = this.#source;
    return typeof source === "string"
      ? source.slice(position, this.#end)
      : source.toString("utf8", position, this.#end);
  }

  /** Throws a JsonSyntaxError unless the whole input has been consumed. */
  finish(): void {
    if (this.position < this.#source.length) this.#fail("end");
  }

  #items(open: number, close: number, item: () => void): void {
    if (++this.#depth > maxNestingDepth) this.#fail("lessNesting");
    this.#expect(open, open === openBrace ? "object" : "array");
    const itemOrEnd = open === openBrace ? "itemOrEndOfObject" : "itemOrEndOfArray";
    if (this.#peek() !== close) {
      item();
      while (this.#peek() === comma) {
        this.#expect(comma, itemOrEnd);
        item();
      }
    }
    this.#expect(close, itemOrEnd);
    this.#depth--;
  }

  #decodeString(): string {
    const end = this.#loadValue();
    const [start, text] = [this.position, this.#window.slice(this.#at, end)];
    try {
      return replaceLoneSurrogates(JSON.parse(this.raw()));
    } catch {
      const { 1: fault, index } = [...text.matchAll(escapeOrFault)].find((match) => match[1] !== undefined)!;
      throw fault === "\\"
        ? new JsonSyntaxError("escape", start + index)
        : new JsonSyntaxError("closingQuote", start + index, start);
    }
  }

  #token(pattern: RegExp): string {
    if (typeof this.#source !== "string") this.#loadValue();
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.#window)) this.#fail("value");
    const token = this.#window.slice(this.#at, pattern.lastIndex);
    this.#pass(pattern.lastIndex);
    return token;
  }

  /** Extends the window until it contains the next value, and returns the result of {@link findValueEnd}. */
  #loadValue(): number {
    for (;;) {
      const end = findValueEnd(this.#window, this.#at);
      if (end < this.#window.length || !this.#advanceWindow()) return end;
    }
  }

  /** Moves the window to the next token, and at least doubles its unread part. Returns false if it cannot grow. */
  #advanceWindow(): boolean {
    const [source, start, unread] = [this.#source, this.position, this.#window.length - this.#at];
    const length = Math.min(2 * unread + windowBytes, source.length - start, constants.MAX_STRING_LENGTH);
    if (typeof source === "string" || length === unread) return false;
    [this.#window, this.#base, this.#at] = [source.toString("latin1", start, start + length), start, 0];
    return true;
  }

  #peek(): number {
    return this.#window.charCodeAt(this.#at);
  }

  #expect(code: number, expected: ExpectedJsonToken): void {
    if (this.#peek() !== code) this.#fail(expected);
    this.#pass(this.#at + 1);
  }

  /** Consumes the window up to an offset, and any whitespace after it. */
  #pass(end: number): void {
    this.#at = end;
    this.#end = this.#base + end;
    do while (isSpace(this.#peek())) this.#at++;
    while (this.#at === this.#window.length && this.#advanceWindow());
  }

  #fail(expected: ExpectedJsonToken): never {
    throw new JsonSyntaxError(expected, this.position);
  }
}

function parsePiece(text: string, offset: number): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new JsonSyntaxError("value", offset);
  }
}

/** Returns the offset after the value at `start`. It exceeds the text's length if a quote or a bracket is not closed. */
function findValueEnd(text: string, start: number): number {
  const first = text.charCodeAt(start);
  if (first === quote) return findStringEnd(text, start);
  if (first === openBrace || first === openBracket) return findBracketsEnd(text, start);
  let at = start;
  while (at < text.length && !endsWord(text.charCodeAt(at))) at++;
  return at;
}

/** Matches up to the next bracket or escaped string. The bound limits the stack of the regular expression engine. */
const withoutBrackets = /[^"{}[\]]*(?:"[^"\\]*"[^"{}[\]]*){0,200}/y;

function findBracketsEnd(text: string, start: number): number {
  for (let at = start, depth = 0; at < text.length; at = withoutBrackets.lastIndex) {
    const code = text.charCodeAt(at);
    if (code === openBrace || code === openBracket) depth++;
    else if (code !== quote && --depth === 0) return at + 1;
    withoutBrackets.lastIndex = code === quote ? findStringEnd(text, at) : at + 1;
    if (!withoutBrackets.test(text)) break;
  }
  return text.length + 1;
}

/** Returns the offset after a string's closing quote, which is the first one after an even number of backslashes. */
function findStringEnd(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let before = end;
    while (text.charCodeAt(before - 1) === backslash) before--;
    if ((end - before) % 2 === 0) return end + 1;
  }
  return text.length + 1;
}

const isPlain = (code: number): boolean =>
  code >= 0x20 && code < 0x80 && code !== quote && code !== backslash;

const isSpace = (code: number): boolean => code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;

const endsWord = (code: number): boolean =>
  code === comma || code === colon || code === closeBrace || code === closeBracket || isSpace(code);
