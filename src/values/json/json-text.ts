/**
 * @module Parses and serialises JSON without losing numeric precision.
 *
 * `JSON.parse` converts numbers to doubles, but a state file may contain numbers such as 2^53 + 1. Source: RFC 8259.
 */
import { BigFloat } from "../big-float.ts";
import { toUnicodeEscape } from "../lexical-rules.ts";
import { maxStringKeyLength, memoize } from "../memoize.ts";
import { compareText } from "../set-order.ts";
import { JsonScanner } from "./json-scanner.ts";
import { JsonSyntaxError } from "./json-syntax-error.ts";
import { isJsonArray, type Json, type JsonObject } from "./json-tree.ts";

/**
 * Creates an object without inherited properties, so that `__proto__` is an ordinary key. This takes about 25% less
 * memory and time than `Object.create(null)`, whose result V8 stores as a hash table.
 */
export const newJsonObject = (): Record<string, Json> => Reflect.construct(EmptyObject, []);

function EmptyObject(): void {}
EmptyObject.prototype = Object.create(null);

/**
 * Parses a JSON document. If an object has duplicate keys, the last value is used.
 *
 * @throws JsonSyntaxError with the expected syntax and the offset of the error
 */
export const parseJson = (text: string): Json => parseJsonParts(text, true);

/** Parses a JSON document like {@link parseJson}, but returns undefined if the syntax is invalid. */
export function tryParseJson(text: string): Json | undefined {
  try {
    return parseJson(text);
  } catch (error) {
    if (error instanceof JsonSyntaxError) return undefined;
    throw error;
  }
}

/**
 * Specifies which parts of a JSON value to parse: `true` for everything, or an object that lists the wanted properties.
 * For an array, that object applies to each element. `"source"` returns the unparsed text of the value as a string.
 * `"shared"` is like `true`, but short values with the same text are parsed once and are the same object.
 */
export type JsonSelection = true | "source" | "shared" | JsonPropertySelection;

/** Lists the properties to parse from a JSON object. All others are skipped, unless the name `*` selects them. */
export interface JsonPropertySelection {
  /**
   * Selects how much of one JSON property to parse. A function receives the properties parsed so far, and can return
   * undefined to skip this one.
   */
  readonly [name: string]: JsonSelection | ((object: JsonObject) => JsonSelection | undefined);
}

/**
 * Parses only the selected parts of a JSON document, which saves memory for large documents. The syntax of skipped
 * members is checked only as far as is necessary to find their end.
 *
 * @throws JsonSyntaxError if the syntax is invalid
 */
export function parseJsonParts(text: string, selection: JsonSelection): Json {
  const scanner = new JsonScanner(text);
  const json = read({ scanner, intern: createInterner(text) }, selection);
  scanner.finish();
  return json;
}

/** Parses the scanner's next value. */
export const readNextJson = (scanner: JsonScanner): Json => read({ scanner, intern: (part) => part }, true);

function selectMember(
  selection: JsonPropertySelection,
  key: string,
  object: JsonObject,
): JsonSelection | undefined {
  const member = Object.hasOwn(selection, key) ? selection[key] : selection["*"];
  return typeof member === "function" ? member(object) : member;
}

interface JsonParseContext {
  readonly scanner: JsonScanner;
  /** Returns the interned copy of a parsed string. */
  readonly intern: (part: string) => string;
}

const getSharedValues = memoize((_: JsonParseContext) => new Map<string, Json>());

function readShared(reading: JsonParseContext): Json {
  const source = reading.scanner.raw();
  const values = getSharedValues(reading);
  if (values.has(source)) return values.get(source)!;
  const scanner = new JsonScanner(source);
  const json = read({ ...reading, scanner }, true);
  scanner.finish();
  if (source.length <= maxStringKeyLength) values.set(source, json);
  return json;
}

function read(reading: JsonParseContext, selection: JsonSelection): Json {
  const { scanner, intern: share } = reading;
  if (selection === "source") return scanner.raw();
  if (selection === "shared") return readShared(reading);
  switch (scanner.kind()) {
    case "object": {
      const object = newJsonObject();
      // V8 interns the names of properties itself.
      scanner.object((key) => {
        const inner = selection === true ? true : selectMember(selection, key, object);
        if (inner === undefined) scanner.skip();
        else object[key] = read(reading, inner);
      });
      return object;
    }
    case "array": {
      const array: Json[] = [];
      scanner.array(() => void array.push(read(reading, selection)));
      return array;
    }
    case "string":
      return share(scanner.string());
    case "number": {
      const { position } = scanner;
      const number = BigFloat.parse(scanner.number());
      if (number === undefined) throw new JsonSyntaxError("smallerExponent", position);
      return number;
    }
    default:
      return scanner.word();
  }
}

/**
 * Strings are deduplicated (interned) only in JSON documents with at least this many characters, because smaller
 * documents contain few duplicates.
 */
const minInputLengthToIntern = 100_000;
/**
 * The maximum length of a string to deduplicate (intern), in characters. This is long enough for resource addresses and
 * hashes, but excludes most file contents.
 */
const maxInternedLength = 200;

/**
 * Returns a function that interns the short strings of a large document. In V8, a substring keeps its whole source
 * string alive, so each distinct string is copied once. This also saves memory, because documents with many instances
 * repeat the same strings.
 */
function createInterner(text: string): (part: string) => string {
  if (text.length < minInputLengthToIntern) return (part) => part;
  const shared = new Map<string, string>();
  return (part) => {
    if (part.length > maxInternedLength) return part;
    const known = shared.get(part);
    if (known !== undefined) return known;
    const own = Buffer.from(part).toString();
    shared.set(own, own);
    return own;
  };
}

/** The formatting options of {@link jsonText}. */
export interface JsonFormatOptions {
  /** The number of spaces per indentation level. If omitted, the output is a single line. */
  readonly indent?: number;
  /** Whether to escape `<`, `>` and `&`, as OpenTofu's `jsonencode` function does. */
  readonly escapeHtml?: boolean;
}

/** Serialises a JSON value. Object keys are sorted by their UTF-8 bytes, as in Go's encoder. */
export function jsonText(json: Json, style: JsonFormatOptions = {}): string {
  return serialize(json, style, "\n");
}

function serialize(json: Json, style: JsonFormatOptions, newline: string): string {
  if (json === null || typeof json === "boolean") return String(json);
  if (typeof json === "string") return quoteString(json, style);
  if (json instanceof BigFloat) return json.toString();
  const inner = style.indent === undefined ? "" : newline + " ".repeat(style.indent);
  const outer = style.indent === undefined ? "" : newline;
  if (isJsonArray(json)) {
    if (json.length === 0) return "[]";
    return `[${inner}${json.map((item) => serialize(item, style, inner)).join(`,${inner}`)}${outer}]`;
  }
  const keys = Object.keys(json).sort(compareText);
  if (keys.length === 0) return "{}";
  const colon = style.indent === undefined ? ":" : ": ";
  const members = keys.map((key) => quoteString(key, style) + colon + serialize(json[key]!, style, inner));
  return `{${inner}${members.join(`,${inner}`)}${outer}}`;
}

function quoteString(text: string, { escapeHtml }: JsonFormatOptions): string {
  // Go also escapes the Unicode line and paragraph separators.
  const plain = JSON.stringify(text).replace(/[\u2028\u2029]/g, toUnicodeEscape);
  return escapeHtml ? plain.replace(/[<>&]/g, toUnicodeEscape) : plain;
}
