/** @module The node types of a parsed JSON document. Every node records its source location. */
import type { SourceRange } from "../../diagnostics/source.ts";
import { quote } from "../../lang/hcl/print/quote.ts";

export type JsonNode = JsonObject | JsonArray | JsonString | JsonNumber | JsonKeyword;

export interface JsonObject extends SourceRange {
  readonly kind: "object";
  readonly members: readonly JsonObjectProperty[];
}

export interface JsonObjectProperty {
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

/** Converts a JSON value to HCL source text. Numbers keep their full precision, and `${` in a string is escaped. */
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
