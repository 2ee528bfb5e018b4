/**
 * @module Parses JSON (RFC 8259) into a tree with source positions. Parsing stops at the first error, because recovery
 * in JSON is unreliable.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceFile, SourceRange } from "../../diagnostics/source.ts";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import {
  type ExpectedJsonToken,
  JsonSyntaxError,
  maxNestingDepth,
} from "../../values/json/json-syntax-error.ts";
import type { JsonNode, JsonObjectProperty, JsonString } from "./tree.ts";

export type ParsedJson = { readonly node: JsonNode } | { readonly problem: Diagnostic };

export function parseJson(file: SourceFile): ParsedJson {
  const state = { file, scanner: new JsonScanner(file.text) };
  try {
    const node = readValue(state);
    state.scanner.finish();
    return { node };
  } catch (error) {
    if (error instanceof JsonSyntaxError) return { problem: invalidJsonError(file, error) };
    throw error;
  }
}

const advice: Readonly<Record<ExpectedJsonToken, string>> = {
  value: "A value is required here.",
  object: "An object is required here.",
  array: "An array is required here.",
  string: "A string in double quotes is required here.",
  key: "A property name in double quotes is required here.",
  colon: "A colon is required between the property name and its value.",
  itemOrEndOfObject: "A comma or a closing } is required here.",
  itemOrEndOfArray: "A comma or a closing ] is required here.",
  closingQuote: "The string has no closing quote on this line.",
  escape: 'A backslash must be followed by one of "\\/bfnrt, or by u and four hexadecimal digits.',
  smallerExponent: "The exponent of the number is too large.",
  lessNesting: `The value is nested more than ${maxNestingDepth} levels deep.`,
  end: "Extra characters follow the JSON value. Remove them.",
};

function invalidJsonError(file: SourceFile, { expected, at, start: from }: JsonSyntaxError): Diagnostic {
  const end = Math.min(Math.max(at, from + 1), file.text.length);
  const range = { file, start: Math.min(from, end), end };
  return errorDiagnostic("invalid-json", "Invalid JSON", advice[expected], { range });
}

interface JsonParserState {
  readonly file: SourceFile;
  readonly scanner: JsonScanner;
}

function readValue(state: JsonParserState): JsonNode {
  const { file, scanner } = state;
  const start = scanner.position;
  const range = (): SourceRange => ({ file, start, end: scanner.end });
  switch (scanner.kind()) {
    case "object": {
      const members: JsonObjectProperty[] = [];
      scanner.object((key, from, to) => {
        members.push({ key: stringNode(file, key, from, to), value: readValue(state) });
      });
      return { kind: "object", members, ...range() };
    }
    case "array": {
      const items: JsonNode[] = [];
      scanner.array(() => void items.push(readValue(state)));
      return { kind: "array", items, ...range() };
    }
    case "string":
      return stringNode(file, scanner.string(), start, scanner.end);
    case "number":
      return { kind: "number", text: scanner.number(), ...range() };
    default:
      return { kind: "keyword", value: scanner.word(), ...range() };
  }
}

/**
 * Creates the node for a scanned string, with the file offset of each code unit.
 *
 * @param start the offset of the opening quote
 * @param end the offset after the closing quote
 */
function stringNode(file: SourceFile, value: string, start: number, end: number): JsonString {
  const offsets: number[] = [];
  for (let at = start + 1; at < end - 1; at += unitLength(file.text, at)) offsets.push(at);
  offsets.push(end - 1);
  return { kind: "string", value, offsets, file, start, end };
}

/** Returns the number of source characters that encode the UTF-16 code unit at an offset in a JSON string. */
function unitLength(text: string, at: number): number {
  if (text[at] !== "\\") return 1;
  return text[at + 1] === "u" ? 6 : 2;
}
