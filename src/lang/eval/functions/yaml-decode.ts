/**
 * @module Decodes a YAML document to a value.
 *
 * Scalars are interpreted as in OpenTofu's YAML library. The YAML 1.1 booleans (`on`, `yes`, `n`) are recognised,
 * numbers with a leading zero are decimal, and timestamps become RFC 3339 strings. The same rules apply to keys, so the
 * key `on` becomes `true`.
 */
import type { Node, Scalar } from "yaml";
import { BigFloat } from "../../../values/big-float.ts";
import { isElements, isEntries } from "../../../values/nested-values.ts";
import { dynamicType } from "../../../values/type.ts";
import {
  boolValue,
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  tupleValue,
  type Value,
} from "../../../values/value.ts";
import { type FunctionError, functionError } from "../function-definition.ts";

/** Loads the YAML library on first use, so that it does not slow down plans that do not need it. */
const loadYaml = (): typeof import("yaml") => require("yaml");

/** The error for YAML content that cannot be converted to a value. */
class UnsupportedYamlError extends Error {}

/**
 * Decodes a single YAML document. Returns an error if the source is invalid, is empty or contains several documents.
 */
export function decodeYaml(source: string): Value | FunctionError {
  const lines = new (loadYaml().LineCounter)();
  // The failsafe schema leaves all scalars as strings, so that this module can apply OpenTofu's rules to them.
  const parsed = loadYaml().parseAllDocuments(source, {
    schema: "failsafe",
    lineCounter: lines,
    uniqueKeys: false,
    merge: false,
  });
  const documents = Array.isArray(parsed) ? parsed : [];
  const [document, second] = documents;
  if (document === undefined || (document.contents === null && !/^---/m.test(source))) {
    return functionError("on line 1, column 1: missing start of document");
  }
  if (second !== undefined) return functionError("on line 1, column 1: unexpected extra content after value");
  const [problem] = document.errors;
  if (problem !== undefined) {
    const { line, col } = lines.linePos(problem.pos[0]);
    return functionError(`on line ${line}, column ${col}: ${firstLine(problem.message)}`);
  }
  try {
    return decodeNode(document.contents, {
      source,
      length: source.endsWith("\n") ? undefined : source.length,
      values: new Map(),
      sizes: new Map(),
      nodes: 0,
    });
  } catch (error) {
    if (error instanceof UnsupportedYamlError) return functionError(error.message);
    throw error;
  }
}

const firstLine = (message: string): string =>
  message
    .split("\n")[0]!
    .replace(/ at line \d+.*$/, "")
    .replace(/[:.]$/, "");

/** The state that is tracked while one document is decoded. */
interface YamlDecodeState {
  readonly source: string;
  /** The length of the source if it does not end with a line feed, and otherwise undefined. */
  readonly length: number | undefined;
  /** The value of each anchor. An entry is undefined while the anchored node is still being decoded. */
  readonly values: Map<string, Value | undefined>;
  /** The number of nodes that each anchor represents when aliases are expanded. */
  readonly sizes: Map<string, number>;
  /** The number of nodes decoded so far, counting the expansion of each alias. */
  nodes: number;
}

/**
 * The maximum number of nodes in a document after its aliases are expanded. This prevents a "billion laughs" attack, in
 * which a few lines of nested aliases expand to billions of nodes.
 */
const maximumExpandedNodes = 1_000_000;

function decodeNode(node: unknown, state: YamlDecodeState): Value {
  if (node === null || node === undefined) return nullValue(dynamicType);
  if (loadYaml().isAlias(node)) return resolveAlias(node.source, state);
  if (!loadYaml().isNode(node)) throw new UnsupportedYamlError("unsupported YAML content");
  const anchor = "anchor" in node ? node.anchor : undefined;
  if (anchor !== undefined) state.values.set(anchor, undefined);
  const before = state.nodes++;
  const value = loadYaml().isScalar(node) ? decodeScalar(node, state) : decodeCollection(node, state);
  if (anchor !== undefined) {
    state.values.set(anchor, value);
    state.sizes.set(anchor, state.nodes - before);
  }
  return value;
}

const isMerge = ({ value, tag }: Scalar): boolean =>
  tag === "tag:yaml.org,2002:merge" || tag === "!!merge" || (value === "<<" && tag === undefined);

function decodeCollection(node: Node, state: YamlDecodeState): Value {
  const kind = loadYaml().isSeq(node) ? "seq" : "map";
  const tag = node.tag?.replace("!!", "tag:yaml.org,2002:");
  if (tag !== undefined && tag !== `tag:yaml.org,2002:${kind}`)
    throw new UnsupportedYamlError(`can't interpret ${kind === "seq" ? "sequence" : "mapping"} as ${tag}`);
  if (loadYaml().isSeq(node)) return tupleValue(node.items.map((item) => decodeNode(item, state)));
  if (!loadYaml().isMap(node)) throw new UnsupportedYamlError("unsupported YAML content");
  const entries = new Map<string, Value>();
  for (const { key, value } of node.items) {
    if (loadYaml().isScalar(key) && isMerge(key)) mergeInto(entries, decodeNode(value, state));
    else entries.set(keyText(decodeNode(key, state)), decodeNode(value, state));
  }
  return objectValue(entries);
}

/** Resolves an alias to the anchored value, which is shared rather than copied. */
function resolveAlias(name: string, state: YamlDecodeState): Value {
  const value = state.values.get(name);
  if (value !== undefined) {
    state.nodes += state.sizes.get(name) ?? 1;
    if (state.nodes > maximumExpandedNodes)
      throw new UnsupportedYamlError("document contains excessive aliasing");
    return value;
  }
  const shown = JSON.stringify(name);
  if (state.values.has(name))
    throw new UnsupportedYamlError(`cannot refer to anchor ${shown} from inside its own value`);
  throw new UnsupportedYamlError(`reference to undefined anchor ${shown}`);
}

/**
 * Merges the value of a `<<` key, which is a map or a sequence of maps, into `entries`. If a key occurs more than once,
 * the last value wins.
 */
function mergeInto(entries: Map<string, Value>, merged: Value): void {
  const maps = isElements(merged.data) ? merged.data : [merged];
  for (const { data } of maps) {
    if (!isEntries(data))
      throw new UnsupportedYamlError("the value of a merge key must be a mapping, or a sequence of mappings");
    for (const [name, value] of data) entries.set(name, value);
  }
}

function keyText({ data }: Value): string {
  if (typeof data === "string" || typeof data === "boolean" || data instanceof BigFloat) return String(data);
  throw new UnsupportedYamlError("only strings are allowed as mapping keys");
}

const trueLiterals = new Set(["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"]);
const falseLiterals = new Set(["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"]);
const nullLiterals = new Set(["", "~", "null", "Null", "NULL"]);

/**
 * Returns the text of a scalar. A block scalar at the end of the document keeps its final line feed only if the source
 * ends with one.
 */
function scalarText({ source = "", type, range }: Scalar, { length }: YamlDecodeState): string {
  const isOpen = type?.startsWith("BLOCK") && range?.[1] === length;
  return isOpen ? source.replace(/\n$/, "") : source;
}

/**
 * Matches the escape sequence for a UTF-16 surrogate. JSON accepts a pair of these as one character, but YAML does not.
 */
const surrogateEscape = /\\(?:\\|(u|U0000)[dD][89a-fA-F][\da-fA-F]{2})/g;

function rejectSurrogateEscapes({ type, range }: Scalar, { source }: YamlDecodeState): void {
  if (type !== "QUOTE_DOUBLE" || range == null) return;
  const written = source.slice(range[0], range[1]);
  for (const [, half] of written.matchAll(surrogateEscape))
    if (half !== undefined) throw new UnsupportedYamlError("found invalid Unicode character escape code");
}

function decodeScalar(scalar: Scalar, state: YamlDecodeState): Value {
  rejectSurrogateEscapes(scalar, state);
  const source = scalarText(scalar, state);
  switch (scalar.tag?.replace("tag:yaml.org,2002:", "!!")) {
    case undefined:
      return scalar.type === "PLAIN" || scalar.type === undefined
        ? decodePlainScalar(source)
        : stringValue(source);
    case "!!str":
      return stringValue(source);
    case "!!binary":
      return stringValue(source.replace(/\s/g, ""));
    case "!!null":
      return nullValue(dynamicType);
    case "!!bool":
    case "!!int":
    case "!!float":
    case "!!timestamp":
      return decodeTaggedScalar(scalar, source);
    default:
      throw new UnsupportedYamlError(`unsupported tag ${JSON.stringify(scalar.tag)}`);
  }
}

/**
 * Decodes a scalar with an explicit tag such as `!!bool`, `!!int` or `!!timestamp`. Throws if the text cannot be parsed
 * as anything other than a string. A quoted scalar is validated in the same way, but is returned as a string.
 */
function decodeTaggedScalar({ tag = "", type }: Scalar, source: string): Value {
  const kind = tag.replace("tag:yaml.org,2002:", "!!");
  const isNumber = kind === "!!int" || kind === "!!float";
  const value = (isNumber && parseTaggedInteger(source)) || decodePlainScalar(source);
  const isTime = kind === "!!timestamp" && normalizeTimestamp(source) !== undefined;
  if (typeof value.data === "string" && !isTime)
    throw new UnsupportedYamlError(
      `cannot parse ${JSON.stringify(source)} as ${tag.replace("!!", "tag:yaml.org,2002:")}`,
    );
  return type === "PLAIN" ? value : stringValue(source);
}

/** Parses the integer forms that are recognised only with an explicit tag, such as `1_000` and `0b11`. */
function parseTaggedInteger(source: string): Value | undefined {
  if (!/^[-+]?(?:0b[01_]+|\d[\d_]*)$/.test(source)) return undefined;
  const digits = source.replaceAll("_", "");
  const [, sign, bits] = /^([-+]?)0b([01]+)$/.exec(digits) ?? [];
  if (bits === undefined) return numberValue(parsePlainNumber(digits)!);
  const number = BigFloat.of(BigInt(`0b${bits}`));
  return numberValue(sign === "-" ? number.neg() : number);
}

function decodePlainScalar(source: string): Value {
  if (nullLiterals.has(source)) return nullValue(dynamicType);
  if (trueLiterals.has(source)) return boolValue(true);
  if (falseLiterals.has(source)) return boolValue(false);
  if (/^[-+]?\.nan$/i.test(source)) throw new UnsupportedYamlError("floating point NaN is not supported");
  const infinity = /^([-+]?)\.(?:inf|Inf|INF)$/.exec(source);
  if (infinity !== null)
    return numberValue(infinity[1] === "-" ? BigFloat.negativeInfinity : BigFloat.infinity);
  const number = parsePlainNumber(source);
  if (number !== undefined) return numberValue(number);
  return stringValue(normalizeTimestamp(source) ?? source);
}

const timestamp =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt](\d\d?):(\d\d?):(\d\d?)(?:\.\d+)?(Z|[+-]\d\d:\d\d))|(?: (\d\d?):(\d\d?):(\d\d?)(?:\.\d+)?))?$/;

/**
 * Converts a YAML date or timestamp to RFC 3339 without fractional seconds. Returns undefined if the scalar is not a
 * valid timestamp.
 */
function normalizeTimestamp(source: string): string | undefined {
  const match = timestamp.exec(source);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second, zone = "Z", plainHour, plainMinute, plainSecond] = match;
  const two = (digits = "0"): string => digits.padStart(2, "0");
  const time = [hour ?? plainHour, minute ?? plainMinute, second ?? plainSecond].map(two).join(":");
  const local = `${year}-${two(month)}-${two(day)}T${time}`;
  const date = new Date(`${local}Z`);
  const exists = !Number.isNaN(date.getTime()) && date.toISOString().startsWith(local);
  return exists ? local + zone : undefined;
}

function parsePlainNumber(source: string): BigFloat | undefined {
  if (/^0[xX][0-9a-fA-F]+$|^0o[0-7]+$/.test(source)) return BigFloat.of(BigInt(source));
  if (!/^[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?$/.test(source)) return undefined;
  return BigFloat.parse(source.replace(/\.(?=$|[eE])/, ""));
}
