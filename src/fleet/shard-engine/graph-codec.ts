/**
 * @module Converts plans and other graphs of plain data and values to JSON and back.
 *
 * The JSON is a table of nodes that refer to each other by position. Equal nodes are stored once and are also shared
 * after decoding, which matters because the instances of a step differ in only a few attributes. The decoded data must
 * therefore not be modified, and a map or set cannot distinguish equal objects as keys. Equal data always gives the same text.
 */
import { SourceFile } from "../../diagnostics/source.ts";
import { BigFloat } from "../../values/big-float.ts";
import { CompactEntries, getLayout } from "../../values/compact-entries.ts";
import { boolType, dynamicType, numberType, stringType } from "../../values/type.ts";
import { Unknown, type UnknownValueRefinement, type Value } from "../../values/value.ts";

/** A string or number stands for itself. In an array, the first element is a tag and the others are positions. */
type Node = string | number | CompositeNode;

type CompositeNode = readonly [Tag, ...number[]];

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
  // JSON cannot represent these numbers.
  Number.POSITIVE_INFINITY,
  Number.NEGATIVE_INFINITY,
  Number.NaN,
];

/**
 * Encodes a graph without cycles. A source file is stored only by name and length. Properties that hold an `Error`, such
 * as the cause of a diagnostic, are dropped.
 *
 * @throws TypeError if the graph contains a function or an instance of an unsupported class
 */
export function encodeGraph(root: unknown): string {
  const table = new NodeTable();
  const byIdentity = new Map<unknown, number>(constants.map((constant, i) => [constant, i]));
  /** The latest record with each list of names, by the position of that list. */
  const latest = new Map<number, { readonly fields: readonly unknown[]; readonly node: CompositeNode }>();
  const intern = (tag: Tag, children: Iterable<unknown>): number => {
    const node: [Tag, ...number[]] = [tag];
    for (const child of children) node.push(encode(child));
    return table.intern(node);
  };
  /** Most fields are identical to those of the previous record of the same shape, which saves looking them up. */
  function internRecord(tag: Tag, names: number, fields: readonly unknown[]): number {
    const node: [Tag, ...number[]] = [tag, names];
    const previous = latest.get(names);
    for (let i = 0; i < fields.length; i++)
      node.push(
        previous !== undefined && previous.fields[i] === fields[i]
          ? (previous.node[i + 2] as number)
          : encode(fields[i]),
      );
    latest.set(names, { fields, node });
    return table.intern(node);
  }
  /** The latest property names of each length, with their position. */
  const shapes: ({ readonly names: readonly string[]; readonly position: number } | undefined)[] = [];
  function encodeNames(names: readonly string[]): number {
    const known = shapes[names.length];
    if (known?.names.every((name, i) => name === names[i])) return known.position;
    const position = intern("array", names);
    shapes[names.length] = { names, position };
    return position;
  }
  function encode(data: unknown): number {
    let position = byIdentity.get(data);
    if (position !== undefined) return position;
    position = typeof data === "string" || typeof data === "number" ? table.add(data) : encodeObject(data);
    byIdentity.set(data, position);
    return position;
  }
  function encodeObject(data: unknown): number {
    if (Array.isArray(data)) return intern("array", data);
    const prototype = Object.getPrototypeOf(data);
    if (prototype === Object.prototype || prototype === null)
      return internRecord("object", encodeNames(Object.keys(data as object)), Object.values(data as object));
    if (data instanceof CompactEntries) return internRecord("entries", encode(data.layout.names), data.slots);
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
  return JSON.stringify([position, table.nodes]);
}

/** The nodes of a graph. Its methods return positions, which count the constants. */
class NodeTable {
  readonly nodes: Node[] = [];
  /** The positions of the composite nodes. After a collision, the next free hash is used. */
  readonly #byHash = new Map<number, number>();

  add(node: Node): number {
    return constants.length + this.nodes.push(node) - 1;
  }

  /** Adds a node unless the table has an equal one. */
  intern(node: CompositeNode): number {
    let hash = node[0].length;
    for (let i = 1; i < node.length; i++)
      hash = Math.imul(hash ^ (hash >>> 15) ^ (node[i] as number), 0x2c1b3c6d);
    // V8 stores integers of 30 bits without allocating them.
    for (hash >>>= 2; ; hash++) {
      const position = this.#byHash.get(hash);
      if (position === undefined) break;
      const other = this.nodes[position - constants.length] as CompositeNode;
      if (other.length === node.length && other.every((part, i) => part === node[i])) return position;
    }
    const position = this.add(node);
    this.#byHash.set(hash, position);
    return position;
  }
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
    else if (node[0] === "object") table.push(decodeObject(node, table));
    else {
      const children = new Array<unknown>(node.length - 1);
      for (let i = 1; i < node.length; i++) children[i - 1] = table[node[i] as number];
      table.push(decodeNode(node[0], children, files));
    }
  }
  return table[root] as T;
}

/** Most nodes are plain objects, so they are built without intermediate arrays. */
function decodeObject(node: CompositeNode, table: readonly unknown[]): object | undefined {
  const names = table[node[1]!] as readonly string[];
  const object: Record<string, unknown> = {};
  for (let i = 0; i < names.length; i++) {
    const value = table[node[i + 2] as number];
    if (value === missingFile) return undefined;
    // An assignment to this name would replace the prototype.
    if (names[i] === "__proto__")
      Object.defineProperty(object, "__proto__", {
        value,
        enumerable: true,
        writable: true,
        configurable: true,
      });
    else object[names[i]!] = value;
  }
  return object;
}

const missingFile = Symbol("missing source file");

const specialNumbers = new Map([
  ["+Inf", BigFloat.infinity],
  ["-Inf", BigFloat.negativeInfinity],
]);

function decodeNode(
  tag: Exclude<Tag, "object">,
  children: readonly unknown[],
  files: ReadonlyMap<string, SourceFile>,
): unknown {
  const [first, second] = children;
  switch (tag) {
    case "array":
      return children;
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
