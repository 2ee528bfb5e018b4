/**
 * @module Decodes a YAML document to a value.
 *
 * Keys are interpreted like all other scalars, so the key `on` becomes `true`.
 */
import type { Node, Scalar } from "yaml";
import { BigFloat } from "../../../values/big-float.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { isElements } from "../../../values/nested-values.ts";
import { dynamicType, stringType } from "../../../values/type.ts";
import { nullValue, objectValue, stringValue, tupleValue, type Value } from "../../../values/value.ts";
import { type FunctionError, functionError, isFunctionError } from "../function-definition.ts";
import { resolveScalar } from "./yaml-scalar.ts";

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
    resolveKnownTags: false,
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
  const isQuoted = scalar.type === "QUOTE_SINGLE" || scalar.type === "QUOTE_DOUBLE";
  const value = resolveScalar(
    scalarText(scalar, state),
    scalar.tag?.replace("!!", "tag:yaml.org,2002:"),
    isQuoted,
  );
  if (isFunctionError(value)) throw new UnsupportedYamlError(value.error);
  if (scalar.tag !== undefined || !scalar.type?.startsWith("BLOCK")) return value;
  // OpenTofu interprets a block scalar and then converts it back to a string, so the text `on` becomes `"true"`.
  return value.data === null ? nullValue(stringType) : stringValue(String(value.data));
}
