/** @module Parses a YAML file into nodes that keep their position, their original text and their comments. */
import { isAlias, isMap, isNode, isScalar, isSeq, Lexer, visit } from "yaml";
import { parseYamlDocument, scalarValue } from "../../host/inventory/ansible/yaml-file.ts";
import { isWholeFloat } from "../../host/inventory/ansible-context/variable-names.ts";
import { isTemplate } from "../../lang/jinja/index.ts";
import type { Scalar } from "../expression/expr.ts";
import { abandon } from "../migration-error.ts";

export interface YamlSource {
  /** The path relative to the project, for messages. */
  readonly name: string;
  readonly lines: readonly string[];
  /** The comments without `#`, by line number. */
  readonly comments: ReadonlyMap<number, string>;
}

export interface YamlPosition {
  readonly source: YamlSource;
  /** The first line, which is that of the key for the value of a mapping. */
  readonly line: number;
  readonly endLine: number;
  /** The last line of the previous element. The comments after it belong to this node. */
  readonly previousLine: number;
}

export type YamlNode = YamlPosition &
  (
    | {
        readonly kind: "scalar";
        readonly value: Scalar;
        readonly tag?: "unsafe" | "vault" | "number" | "float" | undefined;
      }
    | { readonly kind: "list"; readonly items: readonly YamlNode[] }
    | { readonly kind: "map"; readonly entries: YamlEntries }
  );

export type YamlEntries = ReadonlyMap<string, YamlNode>;

/** The limits for alias expansion, which protect against recursive and exponentially growing aliases. */
const limits = { depth: 100, nodes: 500_000 };

/** Matches the plain scalars that Ansible reads as numbers, but that stay strings because HCL would print them differently. */
const alteredNumber = /^[-+]?(0[0-7]+|\d+\.\d+0|[1-9]\d*(:[0-5]?\d)+)$/;

/**
 * Parses a YAML or JSON file with the rules of the inventory.
 *
 * @throws MigrationError if the file is invalid
 */
export function parseYaml(text: string, name: string): YamlNode {
  const { document, lines: counter } = parseYamlDocument(text);
  const lineAt = (offset: number) => counter.linePos(offset).line;
  const [error] = document.errors;
  // The library's message quotes a line, which may contain a secret.
  if (error)
    abandon(
      `${name}:${lineAt(error.pos[0])} is not valid YAML (${error.code.toLowerCase().replaceAll("_", " ")}).`,
    );
  const source = { name, lines: text.split(/\r?\n/), comments: findComments(text, lineAt) };
  const [anchors, targets] = [new Map<string, unknown>(), new Map<unknown, unknown>()];
  visit(document, {
    Alias: (_, alias) => void targets.set(alias, anchors.get(alias.source)),
    Value: (_, node) => void (node.anchor && anchors.set(node.anchor, node)),
  });
  const startLine = (node: unknown, fallback: number) =>
    isNode(node) && node.range ? lineAt(node.range[0]) : fallback;
  let count = 0;

  function convert(
    node: unknown,
    line: number,
    previousLine: number,
    depth: number,
    inUnsafe: boolean,
  ): YamlNode {
    if (depth > limits.depth || ++count > limits.nodes)
      abandon(`The aliases in ${name} are recursive or expand to too many values.`);
    const at = { source, line, previousLine, endLine: line };
    if (isAlias(node)) {
      const target =
        targets.get(node) ?? abandon(`The alias at ${name}:${line} refers to an undefined anchor.`);
      return { ...convert(target, line, previousLine, depth + 1, inUnsafe), ...at };
    }
    const isUnsafe = inUnsafe || (isNode(node) && node.tag === "!unsafe");
    let last = depth === 0 ? 0 : line;
    const convertChild = (child: unknown, start: number) => {
      const converted = convert(child, start, Math.min(last, start - 1), depth + 1, isUnsafe);
      last = Math.max(last, converted.endLine);
      return converted;
    };
    const end = () =>
      isNode(node) && "flow" in node && node.flow && node.range ? lineAt(node.range[1] - 1) : last;
    if (isSeq(node)) {
      const items = node.items.map((item) => convertChild(item, startLine(item, line)));
      return { ...at, kind: "list", items, endLine: end() };
    }
    if (isMap(node)) {
      const entries = new Map<string, YamlNode>();
      for (const { key, value } of node.items) {
        if (!isScalar(key))
          abandon(`A key at ${name}:${line} is not a string. If a value starts with {{, put it in quotes.`);
        const child = convertChild(value, startLine(key, line));
        if (key.value !== "<<") entries.set(String(readScalar(key)), child);
        else
          for (const [merged, one] of listItems(child).flatMap((part) => [...getEntries(part)]))
            entries.getOrInsert(merged, one);
      }
      return { ...at, kind: "map", entries, endLine: end() };
    }
    if (!isScalar(node)) return { ...at, kind: "scalar", value: null };
    const value = readScalar(node);
    const isNumber = node.type === "PLAIN" && typeof value === "string" && alteredNumber.test(value);
    const numberTag =
      node.type === "PLAIN" && isWholeFloat(value) ? "float" : isNumber ? "number" : undefined;
    const tag = node.tag === "!vault" ? "vault" : isUnsafe ? "unsafe" : numberTag;
    const [start = 0, stop = 0] = node.range ?? [];
    const endLine = Math.max(line, lineAt(start + text.slice(start, stop).trimEnd().length - 1));
    return { ...at, kind: "scalar", value, tag, endLine };
  }
  return convert(document.contents, startLine(document.contents, 1), 0, 0, false);
}

/** Converts a scalar. A number that HCL would print differently stays a string. */
function readScalar(node: Parameters<typeof scalarValue>[0]): Scalar {
  const value = scalarValue(node);
  if (typeof value === "number" && Number.isSafeInteger(value)) return `${value}.0`;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return typeof value === "object" && value !== null ? String(node.value) : value;
}

function findComments(text: string, lineAt: (offset: number) => number): ReadonlyMap<number, string> {
  const comments = new Map<number, string>();
  let [offset, previous] = [0, ""];
  // The lexer adds these markers, which are not part of the text. The last one precedes each scalar.
  const markers = ["\x02", "\x18", "\x1f"];
  for (const token of new Lexer().lex(text)) {
    if (token.startsWith("#") && previous !== "\x1f") comments.set(lineAt(offset), token.slice(1).trimEnd());
    if (!markers.includes(token)) offset += token.length;
    previous = token;
  }
  return comments;
}

/** Returns the comments from one line to another, without those that address linters and editors. */
export const getComments = ({ comments }: YamlSource, first: number, last: number): readonly string[] =>
  Array.from({ length: Math.max(0, last - first + 1) }, (_, offset) => comments.get(first + offset)).filter(
    (text): text is string => text !== undefined && !/^\s*(noqa|yamllint|vim?:)/.test(text),
  );

/** Returns the original lines of a node without their common indentation. */
export function getOriginalText({ source, line, endLine }: YamlPosition): readonly string[] {
  const lines = source.lines.slice(line - 1, endLine);
  const indentation = lines[0]?.search(/\S|$/) ?? 0;
  return lines.map((text) => text.slice(Math.min(indentation, text.search(/\S|$/))).trimEnd());
}

export const locate = ({ source, line }: YamlPosition): string => `${source.name}:${line}`;

/** Creates a scalar at the position of another node. */
export const scalarAt = ({ source, line, endLine }: YamlPosition, value: Scalar): YamlNode => ({
  source,
  line,
  endLine,
  previousLine: endLine,
  kind: "scalar",
  value,
});

export const getScalar = (node: YamlNode | undefined): Scalar | undefined =>
  node?.kind === "scalar" ? node.value : undefined;

/** Returns the items of a list. Null has no items, and any other value is the only item. */
export const listItems = (node: YamlNode | undefined): readonly YamlNode[] =>
  node === undefined || getScalar(node) === null ? [] : node.kind === "list" ? node.items : [node];

/** Returns the entries of a mapping. Null has no entries. */
export function getEntries(node: YamlNode | undefined): YamlEntries {
  if (node === undefined || getScalar(node) === null) return new Map();
  return node.kind === "map" ? node.entries : abandon(`The value at ${locate(node)} must be a mapping.`);
}

/** Returns a node and all nodes below it. */
export const listNodes = (node: YamlNode): readonly YamlNode[] =>
  node.kind === "scalar"
    ? [node]
    : [node, ...(node.kind === "list" ? node.items : [...node.entries.values()]).flatMap(listNodes)];

/** Checks whether a value contains no Jinja and nothing encrypted. */
export const isConstant = (node: YamlNode): boolean =>
  listNodes(node).every((one) =>
    one.kind === "scalar"
      ? one.tag === "unsafe" || (one.tag !== "vault" && !/\{[{%#]/.test(String(one.value)))
      : one.kind === "list" || ![...one.entries.keys()].some((key) => isTemplate(key)),
  );
