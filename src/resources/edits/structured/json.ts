/**
 * @module Parses and edits JSON (RFC 8259), including the comments and trailing commas that many programs accept in
 * configuration files.
 */
import type { MemberNode, Node, ObjectNode, ValueNode } from "@humanwhocodes/momoa";
import { isPlainObject, type Plain } from "../../framework/index.ts";
import {
  type DocumentKeyPath,
  type DocumentParser,
  getIndentAt,
  indentContinuationLines,
  nestValue,
  splice,
  syntaxError,
  type TextSpan,
  toPlainNumber,
} from "./editable-document.ts";
import { addMember, type InlineObjectSpan, removeMember } from "./inline-objects.ts";

export const parseJson: DocumentParser = (source) => {
  const text = source.trim() === "" ? "{}\n" : source;
  const root = parseSyntaxTree(text);
  const nodeAt = (key: DocumentKeyPath) => key.reduce(getChild, root);
  const unit = /^[ \t]+(?=")/m.exec(text)?.[0] ?? "  ";
  /**
   * Returns the whitespace for one level of indentation, or undefined if the JSON node is written on a single line and
   * should stay that way.
   */
  const getIndentUnit = ({ loc }: Node) => (loc.start.line === loc.end.line ? undefined : unit);
  /** Removes the first occurrence of a duplicated key, which some programs would use instead of the last one. */
  const removeDuplicate = (key: DocumentKeyPath): string | undefined => {
    const parent = nodeAt(key.slice(0, -1));
    if (parent.type !== "Object") return undefined;
    const names = parent.members.map(getMemberName);
    const first = names.indexOf(key.at(-1)!);
    return first === names.lastIndexOf(key.at(-1)!)
      ? undefined
      : removeMember(text, getBracedSpan(parent), first);
  };
  return {
    value: toPlain(root, text),
    replace(key, value) {
      const shorter = removeDuplicate(key);
      if (shorter !== undefined) return parseJson(shorter).replace(key, value);
      const span = getSpan(nodeAt(key));
      return splice(
        text,
        span,
        indentContinuationLines(
          print(value, getIndentUnit(nodeAt(key.slice(0, -1)))),
          getIndentAt(text, span.start),
        ),
      );
    },
    insert(parent, rest, value) {
      const object = nodeAt(parent) as ObjectNode;
      const braces = getBracedSpan(object);
      if (text.slice(braces.start + 1, braces.end - 1).trim() === "")
        return splice(
          text,
          braces,
          indentContinuationLines(print(nestValue(rest, value), unit), getIndentAt(text, braces.start)),
        );
      return addMember(
        text,
        braces,
        printMember(rest[0]!, nestValue(rest.slice(1), value), getIndentUnit(object)),
      );
    },
    remove(key) {
      const shorter = removeDuplicate(key);
      if (shorter !== undefined) return parseJson(shorter).remove(key);
      const object = nodeAt(key.slice(0, -1)) as ObjectNode;
      return removeMember(
        text,
        getBracedSpan(object),
        object.members.findLastIndex((member) => getMemberName(member) === key.at(-1)),
      );
    },
  };
};

function parseSyntaxTree(text: string): ValueNode {
  // Load the parser lazily to avoid slowing down runs that do not edit JSON files.
  const { parse }: typeof import("@humanwhocodes/momoa") = require("@humanwhocodes/momoa");
  try {
    return parse(text, { mode: "jsonc", allowTrailingCommas: true }).body;
  } catch (error) {
    throw syntaxError("JSON", (error as { line?: number }).line);
  }
}

const getSpan = ({ loc }: Node): TextSpan => ({ start: loc.start.offset, end: loc.end.offset });
const getBracedSpan = (object: ObjectNode): InlineObjectSpan => ({
  ...getSpan(object),
  members: object.members.map(getSpan),
});
const getMemberName = ({ name }: MemberNode): string => (name.type === "String" ? name.value : name.name);

/**
 * Returns the child node with the given name or index. If a key is duplicated, the last one wins, as in most JSON
 * parsers.
 */
const getChild = (node: ValueNode, name: string): ValueNode =>
  node.type === "Array"
    ? node.elements[Number(name)]!.value
    : (node as ObjectNode).members.findLast((member) => getMemberName(member) === name)!.value;

function toPlain(node: ValueNode, text: string): Plain {
  switch (node.type) {
    case "Object":
      return Object.fromEntries(
        node.members.map((member) => [getMemberName(member), toPlain(member.value, text)]),
      );
    case "Array":
      return node.elements.map(({ value }) => toPlain(value, text));
    case "Number": {
      const digits = text.slice(node.loc.start.offset, node.loc.end.offset);
      return toPlainNumber(/^-?\d+$/.test(digits) ? BigInt(digits) : node.value);
    }
    default:
      return "value" in node ? node.value : null;
  }
}

/**
 * Serialises a value as JSON. Unlike `JSON.stringify`, this function supports integers beyond 2^53.
 *
 * @param unit one level of indentation, or undefined to print everything on one line
 */
function print(value: Plain, unit: string | undefined): string {
  const printItems = (open: string, items: readonly string[], close: string) =>
    unit === undefined || items.length === 0
      ? `${open}${items.join(", ")}${close}`
      : `${open}${indentContinuationLines(`\n${items.join(",\n")}`, unit)}\n${close}`;
  if (Array.isArray(value))
    return printItems(
      "[",
      value.map((item) => print(item, unit)),
      "]",
    );
  if (isPlainObject(value))
    return printItems(
      "{",
      Object.entries(value).map(([name, item]) => printMember(name, item, unit)),
      "}",
    );
  return typeof value === "bigint" ? String(value) : JSON.stringify(value);
}

const printMember = (name: string, value: Plain, unit: string | undefined): string =>
  `${JSON.stringify(name)}: ${print(value, unit)}`;
