/**
 * @module A JSON tree with the position of every node.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import { quote } from "../../lang/hcl/print/quote.ts";

export type JsonNode = JsonObject | JsonArray | JsonString | JsonNumber | JsonKeyword;

export interface JsonObject extends SourceRange {
  readonly kind: "object";
  readonly members: readonly JsonMember[];
}

export interface JsonMember {
  readonly key: JsonString;
  readonly value: JsonNode;
}

export interface JsonArray extends SourceRange {
  readonly kind: "array";
  readonly items: readonly JsonNode[];
}

export interface JsonString extends SourceRange {
  readonly kind: "string";
  readonly value: string;
  /** The file offset of each UTF-16 code unit of the value, followed by the offset of the closing quote. */
  readonly offsets: readonly number[];
}

export interface JsonNumber extends SourceRange {
  readonly kind: "number";
  readonly text: string;
}

export interface JsonKeyword extends SourceRange {
  readonly kind: "keyword";
  readonly value: true | false | null;
}

/** Returns a JSON value in HCL's native syntax. Numbers keep all their digits, and strings are not templates. */
export function toNativeSyntax(node: JsonNode): string {
  switch (node.kind) {
    case "object":
      return `{${node.members.map(({ key, value }) => `${quote(key.value)}=${toNativeSyntax(value)}`).join(",")}}`;
    case "array":
      return `[${node.items.map(toNativeSyntax).join(",")}]`;
    case "string":
      return quote(node.value);
    case "number":
      return node.text;
    case "keyword":
      return String(node.value);
  }
}
