/** @module Parses TOML 1.1 and writes edits in TOML 1.0 syntax. Dates and times are represented as strings. */
import type { AST } from "toml-eslint-parser";
import { EditError, isPlainObject, type Plain } from "../../framework/index.ts";
import {
  appendLines,
  type DocumentKeyPath,
  type DocumentParser,
  getIndentAt,
  insertAt,
  lineEnd,
  lineStart,
  removeLines,
  splice,
  syntaxError,
  type TextSpan,
  toPlainNumber,
} from "./editable-document.ts";
import { addMember, type InlineObjectSpan, removeMember } from "./inline-objects.ts";

type TomlTableNode = AST.TOMLTopLevelTable | AST.TOMLTable | AST.TOMLInlineTable;

/** A table or value together with its full key path. Numbers in `path` are array indexes. */
interface TomlNodeWithPath {
  readonly path: readonly (string | number)[];
  readonly node: TomlTableNode | AST.TOMLContentNode;
}

export const parseToml: DocumentParser = (text) => {
  const items = flattenItems(parseSyntaxTree(text), []);
  return {
    value: toPlain(items, 0),
    replace(key, value) {
      const node = items.find(({ path }) => path.length === key.length && startsWith(path, key))?.node;
      if (node !== undefined && node.type !== "TOMLTable")
        return splice(text, getSpan(node), printWithSameType(node, value));
      return parseToml(remove(text, key)).insert([], key, value);
    },
    insert: (parent, rest, value) => insert(text, items, [...parent, ...rest], value),
    remove: (key) => remove(text, key),
  };
};

function parseSyntaxTree(text: string): AST.TOMLTopLevelTable {
  // Load the parser lazily to avoid slowing down runs that do not edit TOML files.
  const { parseTOML }: typeof import("toml-eslint-parser") = require("toml-eslint-parser");
  try {
    return parseTOML(text, { tomlVersion: "1.1" }).body[0];
  } catch (error) {
    throw syntaxError("TOML", (error as { lineNumber?: number }).lineNumber);
  }
}

const getKeyNames = ({ key }: AST.TOMLKeyValue): DocumentKeyPath =>
  key.keys.map((part) => (part.type === "TOMLBare" ? part.name : part.value));
const getSpan = ({ range: [start, end] }: AST.TOMLNode): TextSpan => ({ start, end });
const getBracedSpan = (table: AST.TOMLInlineTable): InlineObjectSpan => ({
  ...getSpan(table),
  members: table.body.map(getSpan),
});
const startsWith = (path: TomlNodeWithPath["path"], prefix: TomlNodeWithPath["path"]): boolean =>
  prefix.length <= path.length && prefix.every((name, i) => String(name) === String(path[i]));

/** Returns a node and all of its descendants, in document order. */
function flattenItems(
  node: TomlNodeWithPath["node"],
  path: TomlNodeWithPath["path"],
): readonly TomlNodeWithPath[] {
  if (node.type === "TOMLValue") return [{ path, node }];
  const below =
    node.type === "TOMLArray"
      ? node.elements.flatMap((element, i) => flattenItems(element, [...path, i]))
      : node.body.flatMap((one) =>
          one.type === "TOMLTable"
            ? flattenItems(one, one.resolvedKey)
            : flattenItems(one.value, [...path, ...getKeyNames(one)]),
        );
  return [{ path, node }, ...below];
}

/**
 * Rebuilds a nested JavaScript value from a flat list of TOML nodes and their key paths.
 *
 * @param items the nodes whose paths share the same first `depth` elements
 */
function toPlain(items: readonly TomlNodeWithPath[], depth: number): Plain {
  const own = items.find(({ path }) => path.length === depth)?.node;
  if (own?.type === "TOMLValue") return toScalar(own);
  const below = items.filter(({ path }) => path.length > depth);
  const members = [...Map.groupBy(below, ({ path }) => String(path[depth]))].map(
    ([name, group]) => [name, toPlain(group, depth + 1)] as const,
  );
  const isArray = own?.type === "TOMLArray" || typeof below[0]?.path[depth] === "number";
  return isArray ? members.map(([, value]) => value) : Object.fromEntries(members);
}

function toScalar(node: AST.TOMLValue): Plain {
  if (node.kind === "integer") return toPlainNumber(node.bigint);
  if (node.kind === "float") return toPlainNumber(node.value);
  return "datetime" in node ? node.datetime : node.value;
}

/**
 * Inserts a value into the closest existing TOML table on the key's path. If parent tables are missing, a new `[table]`
 * header is preferred over a dotted key wherever TOML allows it.
 */
function insert(
  text: string,
  items: readonly TomlNodeWithPath[],
  key: DocumentKeyPath,
  value: Plain,
): string {
  const { path, node } = items
    .filter((item) => "body" in item.node && startsWith(key, item.path))
    .reduce((outer, inner) => (inner.path.length > outer.path.length ? inner : outer));
  const table = node as TomlTableNode;
  const rest = key.slice(path.length);
  if (table.type === "TOMLInlineTable") return addMember(text, getBracedSpan(table), printPair(rest, value));
  const pairs = [...table.body].filter((one) => one.type === "TOMLKeyValue");
  const isDotted = pairs.some((pair) => getKeyNames(pair)[0] === rest[0]);
  if (rest.length > 1 && !isDotted && path.every((name) => typeof name === "string")) {
    const gap = text.trim() === "" ? "" : "\n";
    return appendLines(text, `${gap}[${printKey(key.slice(0, -1))}]\n${printPair(key.slice(-1), value)}`);
  }
  const line = printPair(rest, value);
  const last = pairs.at(-1) ?? (table.type === "TOMLTable" ? table : undefined);
  if (last === undefined) return table.body.length === 0 ? appendLines(text, line) : `${line}\n\n${text}`;
  return insertAt(text, lineEnd(text, last.range[1]), `\n${getIndentAt(text, last.range[0])}${line}`);
}

/**
 * Removes a key from the document. A table can be spread over several headers and dotted keys, so these are removed one
 * at a time, starting with the last header.
 */
function remove(text: string, key: DocumentKeyPath): string {
  for (let rest = text; ;) {
    const shorter = removeOne(rest, key);
    if (shorter === undefined) return rest;
    rest = shorter;
  }
}

function removeOne(text: string, key: DocumentKeyPath): string | undefined {
  const items = flattenItems(parseSyntaxTree(text), []);
  const nodes = items.filter(({ path }) => startsWith(path, key)).map(({ node }) => node);
  const node = nodes.findLast(({ type }) => type === "TOMLTable") ?? nodes[0];
  if (node === undefined) return undefined;
  const statement = node.parent.type === "TOMLKeyValue" ? node.parent : node;
  const { parent } = statement;
  if (parent.type === "TOMLInlineTable")
    return removeMember(text, getBracedSpan(parent), parent.body.indexOf(statement as AST.TOMLKeyValue));
  const span = getSpan(statement);
  const rest = removeLines(text, span);
  const start = lineStart(text, span.start);
  const [before, after] = [rest.slice(0, start), rest.slice(start)];
  // `insert` separates a new table, and the first key above a table, from the other content by a blank line.
  if (before === "") return after.replace(/^\n/, "");
  if (statement.type !== "TOMLTable" || !before.endsWith("\n\n")) return rest;
  const isLast = items.every(({ node }) => node.type !== "TOMLTable" || node.range[0] < span.end);
  return isLast || /^(?:#.*\n)*\n/.test(after) ? before.slice(0, -1) + after : rest;
}

/**
 * Serialises a new value with the same TOML type as the old one, so that a date stays a date and a float stays a float.
 * HCL cannot express these types, but programs that read TOML often require them.
 */
function printWithSameType(old: TomlNodeWithPath["node"], value: Plain): string {
  if (old.type !== "TOMLValue") return print(value);
  if (old.kind === "float" && Number.isInteger(value)) return `${value}.0`;
  const isDate = typeof value === "string" && /^(\d{4}-\d\d-\d\d|\d\d:\d\d)[\d:.TZ +-]*$/.test(value);
  return "datetime" in old && isDate ? value : print(value);
}

function print(value: Plain): string {
  if (value === null) throw new EditError("cannot store the value because TOML does not support null");
  if (Array.isArray(value)) return `[${value.map(print).join(", ")}]`;
  if (typeof value === "string") return JSON.stringify(value).replaceAll("\x7f", "\\u007f");
  if (!isPlainObject(value)) return String(value);
  const pairs = Object.entries(value).map(([name, item]) => printPair([name], item));
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

const printKey = (key: DocumentKeyPath): string =>
  key.map((name) => (/^[\w-]+$/.test(name) ? name : print(name))).join(".");
const printPair = (key: DocumentKeyPath, value: Plain): string => `${printKey(key)} = ${print(value)}`;
