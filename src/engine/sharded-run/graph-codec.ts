/**
 * @module Converts plans and other graphs of plain data and values to JSON and back.
 *
 * The JSON is a table of nodes that refer to each other by position. Equal nodes are stored once and are also shared
 * after decoding, which matters because the instances of a step differ in only a few attributes. The decoded data must
 * therefore not be modified. Equal data always gives the same text.
 */
import { SourceFile } from "../../diagnostics/source.ts";
import { BigFloat } from "../../values/big-float.ts";
import { CompactEntries, getLayout } from "../../values/compact-entries.ts";
import { boolType, dynamicType, numberType, stringType } from "../../values/type.ts";
import { Unknown, type UnknownValueRefinement, type Value } from "../../values/value.ts";

/** A string or number stands for itself. In an array, the first element is a tag and the others are positions. */
type Node = string | number | readonly [Tag, ...number[]];

type Tag = "array" | "object" | "map" | "set" | "entries" | "number" | "unknown" | "bytes" | "date" | "file";

/** The data at the first positions of every table. Code may compare these types by identity. */
const constants: readonly unknown[] = [
  undefined,
  null,
  true,
  false,
  stringType,
  numberType,
  boolType,
  dynamicType,
];

/**
 * Encodes a graph without cycles. A source file is stored only by name and length. Properties that hold an `Error`, such
 * as the cause of a diagnostic, are dropped.
 *
 * @throws TypeError if the graph contains a function or an instance of an unsupported class
 */
export function encodeGraph(root: unknown): string {
  const nodes: Node[] = [];
  const byIdentity = new Map<unknown, number>(constants.map((constant, i) => [constant, i]));
  const byContent = new Map<string, number>();
  const add = (node: Node): number => constants.length + nodes.push(node) - 1;
  const intern = (tag: Tag, children: Iterable<unknown>): number => {
    const node: [Tag, ...number[]] = [tag];
    for (const child of children) node.push(encode(child));
    const key = node.join();
    if (!byContent.has(key)) byContent.set(key, add(node));
    return byContent.get(key)!;
  };
  function encode(data: unknown): number {
    let position = byIdentity.get(data);
    if (position !== undefined) return position;
    position = typeof data === "string" || typeof data === "number" ? add(data) : encodeObject(data);
    byIdentity.set(data, position);
    return position;
  }
  function encodeObject(data: unknown): number {
    if (Array.isArray(data)) return intern("array", data);
    if (Object.getPrototypeOf(data) === Object.prototype || Object.getPrototypeOf(data) === null)
      return intern("object", [Object.keys(data as object), ...Object.values(data as object)]);
    if (data instanceof CompactEntries) return intern("entries", [data.layout.names, ...data.slots]);
    if (data instanceof Map) return intern("map", [[...data.keys()], [...data.values()]]);
    if (data instanceof Set) return intern("set", data);
    if (data instanceof BigFloat) return intern("number", [data.toString()]);
    if (data instanceof Uint8Array) return intern("bytes", [Buffer.from(data).toString("base64")]);
    if (data instanceof Date) return intern("date", [data.getTime()]);
    if (data instanceof SourceFile) return intern("file", [data.name, data.text.length]);
    if (data instanceof Unknown) return intern("unknown", [data.refinement]);
    if (data instanceof Error) return encode(undefined);
    throw new TypeError(`Cannot encode an instance of ${(data as object).constructor.name}`);
  }
  const position = encode(root);
  return JSON.stringify([position, nodes]);
}

/**
 * Decodes the result of {@link encodeGraph}.
 *
 * @param files the source files by name. A source range is dropped if its file is missing or has another length.
 */
export function decodeGraph<T>(text: string, files: ReadonlyMap<string, SourceFile> = new Map()): T {
  const [root, nodes] = JSON.parse(text) as [number, readonly Node[]];
  const table = [...constants];
  for (const node of nodes) {
    if (typeof node !== "object") table.push(node);
    else
      table.push(
        decodeNode(
          node[0],
          (node.slice(1) as number[]).map((position) => table[position]),
          files,
        ),
      );
  }
  return table[root] as T;
}

const missingFile = Symbol("missing source file");

const specialNumbers = new Map([
  ["+Inf", BigFloat.infinity],
  ["-Inf", BigFloat.negativeInfinity],
]);

function decodeNode(tag: Tag, children: readonly unknown[], files: ReadonlyMap<string, SourceFile>): unknown {
  const [first, second] = children;
  switch (tag) {
    case "array":
      return children;
    case "object":
      return children.includes(missingFile)
        ? undefined
        : Object.fromEntries((first as readonly string[]).map((name, i) => [name, children[i + 1]]));
    case "entries":
      return new CompactEntries(getLayout(first as readonly string[]), children.slice(1) as Value[]);
    case "map":
      return new Map((first as readonly unknown[]).map((key, i) => [key, (second as readonly unknown[])[i]]));
    case "set":
      return new Set(children);
    case "number":
      return specialNumbers.get(first as string) ?? BigFloat.parse(first as string);
    case "bytes":
      return Buffer.from(first as string, "base64");
    case "date":
      return new Date(first as number);
    case "unknown":
      return new Unknown(first as UnknownValueRefinement | undefined);
    case "file": {
      const file = files.get(first as string);
      return file?.text.length === second ? file : missingFile;
    }
  }
}
