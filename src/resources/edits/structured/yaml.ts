/**
 * @module Edits YAML with merge keys. Strings such as `"no"` and `"0755"` are written with quotes, so that parsers of
 * YAML 1.1 and 1.2 read the same values.
 */
import type { Pair, ParsedNode, ScalarTag, YAMLMap, YAMLSeq } from "yaml";
import { EditError, findYamlScalarType, type Plain } from "../../framework/index.ts";
import {
  appendLines,
  type DocumentKeyPath,
  type DocumentParser,
  indentContinuationLines,
  insertAt,
  lineEnd,
  lineStart,
  nestValue,
  removeLines,
  splice,
  type TextSpan,
} from "./editable-document.ts";
import { addMember, type InlineObjectSpan, removeMember } from "./inline-objects.ts";
import { loadYaml, readYamlDocument } from "./yaml-document.ts";

type YamlMappingPair = Pair<ParsedNode, ParsedNode | null>;

export const parseYaml: DocumentParser = (text, index) => {
  const { root, value, alternative, end } = readYamlDocument(text, index);
  const nodeAt = (key: DocumentKeyPath) => key.reduce(getChild, root);
  return {
    value: value ?? {},
    alternative,
    replace(key, wanted) {
      const parent = nodeAt(key.slice(0, -1));
      if (isList(parent)) return replaceNode(text, nodeAt(key)!, printFlow(wanted));
      return setMember(text, asMap(parent), key.at(-1)!, wanted);
    },
    insert(parent, rest, wanted) {
      if (end === undefined)
        throw new EditError(
          `has no YAML document with the index ${index}. The first document has the index 0`,
        );
      return value === null
        ? appendLines(text.slice(0, end), printBlock(nestValue(rest, wanted))) + text.slice(end)
        : setMember(text, asMap(nodeAt(parent)), rest[0]!, nestValue(rest.slice(1), wanted));
    },
    remove: (key) => unsetMember(text, asMap(nodeAt(key.slice(0, -1))), key),
  };
};

const aliasError = () =>
  new EditError(
    "defines this key through a YAML alias, which other keys may share. Replace the alias with a literal value first",
  );

function asMap(node: ParsedNode | null): YAMLMap.Parsed {
  if (!loadYaml().isMap(node)) throw aliasError();
  return node;
}

function isList(node: ParsedNode | null): node is YAMLSeq.Parsed {
  if (!loadYaml().isSeq(node)) return false;
  if (!node.items.some(loadYaml().isPair)) return true;
  throw new EditError(
    "has this key inside !!omap or !!pairs, which is not supported. Manage the file with a file step instead",
  );
}

function findMember(map: YAMLMap.Parsed, name: string): YamlMappingPair | undefined {
  const members = map.items.filter(({ key }) => loadYaml().isScalar(key) && String(key.value) === name);
  if (members.length <= 1) return members[0];
  throw new EditError("defines this key or one of its parents more than once. Remove the duplicates first");
}

const getChild = (node: ParsedNode | null, name: string): ParsedNode | null =>
  isList(node) ? (node.items[Number(name)] as ParsedNode) : (findMember(asMap(node), name)?.value ?? null);

/**
 * Returns the start and end offsets of a YAML node, excluding the trailing comments and whitespace that the parser
 * counts as part of it.
 */
function getSpan(text: string, node: ParsedNode | YamlMappingPair): TextSpan {
  if (loadYaml().isPair(node))
    return { start: node.key.range[0], end: getSpan(text, node.value ?? node.key).end };
  const [start, end] = node.range;
  if (loadYaml().isCollection(node) && !node.flow)
    return { start, end: getSpan(text, node.items.at(-1)!).end };
  const last = text.slice(0, end).trimEnd().length;
  return { start, end: last };
}

/** Replaces a node and drops its tag, which would change the meaning of the new value. An anchor is kept. */
function replaceNode(text: string, node: ParsedNode, written: string): string {
  const { start, end } = getSpan(text, node);
  const before = text.slice(0, start);
  const untagged =
    node.tag === undefined
      ? before
      : before.replace(/!(?:<\S*>|[^\s,[\]{}]*)(?:\s+|$)((?:&\S+\s*|#.*\n\s*)*)$/, "$1");
  return untagged + written + text.slice(end);
}

const getBracedSpan = (text: string, map: YAMLMap.Parsed): InlineObjectSpan => ({
  ...getSpan(text, map),
  members: map.items.map((member) => getSpan(text, member)),
});

/**
 * Sets a key in a YAML mapping and returns the new text. If the key is inherited through a merge key (`<<`), a local
 * override is added.
 */
function setMember(text: string, map: YAMLMap.Parsed, name: string, value: Plain): string {
  const member = findMember(map, name);
  const old = member?.value ? getSpan(text, member.value) : undefined;
  const block = printBlock({ [name]: value });
  if (old !== undefined && old.end > old.start) {
    if (map.flow || /[[{]/.test(text[old.start]!)) return replaceNode(text, member!.value!, printFlow(value));
    const isOneLine = lineEnd(text, member!.key.range[0]) >= old.end && !block.includes("\n");
    if (isOneLine) return replaceNode(text, member!.value!, printBlock(value));
  }
  const indent = " ".repeat(map.range[0] - lineStart(text, map.range[0]));
  // Replace the `{}` placeholder that was written when the mapping's last key was removed.
  if (text.startsWith(`${indent}{}\n`, map.range[0] - indent.length))
    return splice(text, getSpan(text, map), indentContinuationLines(block, indent));
  if (map.flow) {
    const flow = `${printFlow(name)}: ${printFlow(value)}`;
    return member
      ? splice(text, getSpan(text, member), flow)
      : addMember(text, getBracedSpan(text, map), flow);
  }
  if (member !== undefined) return rewriteMember(text, member, indentContinuationLines(block, indent));
  return insertAt(text, lineEnd(text, getSpan(text, map).end), indentContinuationLines(`\n${block}`, indent));
}

/** Replaces a key-value pair in a YAML block mapping, preserving any comment on the key's line. */
function rewriteMember(text: string, member: YamlMappingPair, written: string): string {
  const { start, end } = getSpan(text, member);
  const firstEnd = lineEnd(text, start);
  const comment =
    end <= firstEnd
      ? text.slice(end, firstEnd)
      : (/^:(?: +[|>]\S*)?(\s+#.*)/.exec(text.slice(member.key.range[1], firstEnd))?.[1] ?? "");
  return splice(
    text,
    { start, end: lineEnd(text, end) },
    insertAt(written, lineEnd(written, 0), comment.trimEnd()),
  );
}

function unsetMember(text: string, map: YAMLMap.Parsed, key: DocumentKeyPath): string {
  const member = findMember(map, key.at(-1)!);
  if (member === undefined) throw aliasError();
  const index = map.items.indexOf(member);
  if (map.flow) return removeMember(text, getBracedSpan(text, map), index);
  const span = getSpan(text, member);
  // An empty block mapping would be parsed as null, so write `{}` instead.
  if (map.items.length === 1 && key.length > 1) return splice(text, span, "{}");
  const next = map.items[index + 1];
  const followsDash = text.slice(lineStart(text, span.start), span.start).trim() !== "";
  return followsDash && next
    ? splice(text, { ...span, end: next.key.range[0] }, "")
    : removeLines(text, span);
}

const style = { compat: "yaml-1.1", lineWidth: 0, aliasDuplicateObjects: false } as const;

/**
 * YAML output options that write multiline strings in quotes. Block scalars (`|`) are avoided because blank lines and
 * comments after them could become part of the value.
 */
const oneLineStrings = { ...style, blockQuote: false, doubleQuotedMinMultiLineLength: Infinity } as const;

/**
 * Matches the characters that must be escaped but that the library writes literally. YAML 1.1 parsers treat U+0085,
 * U+2028 and U+2029 as line breaks, which would let a string inject keys. They reject a file that contains any of the
 * other characters (YAML 1.1, "Character Set" and "Line Break Characters").
 */
const specialCharacterPattern = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

const escapeSpecialCharacters = (text: string): string =>
  text.replace(
    specialCharacterPattern,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** Checks whether a string must be double-quoted. The library misses some types of YAML 1.1, such as `=` and `<<`. */
const needsQuotes = (text: string): boolean =>
  text.includes("\n") || findYamlScalarType(text) === "other" || escapeSpecialCharacters(text) !== text;

/** Writes `1e-7` as `1.0e-7`, because YAML 1.1 reads a number without a decimal point as a string. */
const exponentTag: ScalarTag = {
  tag: "tag:yaml.org,2002:float",
  default: true,
  test: /^-?\d\.0e-\d+$/,
  identify: (value) => typeof value === "number" && /^-?\de-/.test(String(value)),
  resolve: Number,
  stringify: ({ value }) => String(value).replace("e", ".0e"),
};

function print(value: Plain, collectionStyle: "block" | "flow"): string {
  const document = new (loadYaml().Document)(value, {
    ...style,
    customTags: (tags) => [exponentTag, ...tags],
  });
  loadYaml().visit(document, {
    Scalar(_, scalar) {
      if (needsQuotes(String(scalar.value))) scalar.type = "QUOTE_DOUBLE";
    },
  });
  const layout = collectionStyle === "flow" ? { collectionStyle } : {};
  return escapeSpecialCharacters(
    document.toString({ ...oneLineStrings, ...layout, flowCollectionPadding: false }),
  ).slice(0, -1);
}

const printBlock = (value: Plain): string => print(value, "block");

/**
 * Serialises a value in flow style. It is printed as a list element so that the library quotes strings that contain
 * commas or brackets.
 */
const printFlow = (value: Plain): string => print([value], "flow").slice(1, -1);
