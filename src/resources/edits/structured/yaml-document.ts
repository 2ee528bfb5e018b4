/** @module Selects one document of a YAML file and converts it to plain data. */
import type { Document, ParsedNode, Scalar } from "yaml";
import { EditError, findYamlScalarType, type Plain } from "../../framework/index.ts";
import { syntaxError, toPlainNumber } from "./editable-document.ts";

/** Loads the YAML library lazily to avoid slowing down runs that do not edit YAML files. */
export const loadYaml = (): typeof import("yaml") => require("yaml");

interface YamlDocument {
  readonly root: ParsedNode | null;
  readonly value: Plain;
  /** See `EditableDocument.alternative`. */
  readonly alternative?: Plain | undefined;
  /** The offset at which lines can be appended to the document, or undefined if the file has no such document. */
  readonly end: number | undefined;
}

/**
 * Parses a YAML file and returns the document at `index`. The last value of a duplicated key counts, as in PyYAML and Psych.
 *
 * @throws EditError if the file is invalid, or if it has several documents and `index` is undefined
 */
export function readYamlDocument(text: string, index: number | undefined): YamlDocument {
  const documents = loadYaml().parseAllDocuments(text, { intAsBigInt: true, merge: true, uniqueKeys: false });
  const [error] = "empty" in documents ? documents.errors : documents.flatMap(({ errors }) => errors);
  if (error !== undefined) throw syntaxError("YAML", error.linePos?.[0].line);
  if (index === undefined && documents.length > 1)
    throw new EditError('contains multiple YAML documents. Set "document" to the index of the one to edit');
  const document = documents[index ?? 0];
  if (document === undefined) return { root: null, value: null, end: index ? undefined : text.length };
  const start = document.contents?.range[0] ?? document.range[0];
  const marker = /^(?:---|\.\.\.)(?=\s|$)/gm;
  marker.lastIndex = start;
  return {
    root: document.contents,
    ...toData(document, text),
    end: marker.exec(text)?.index ?? text.length,
  };
}

/** The number of characters that aliases may add to a document when they are expanded. */
const maxExpansion = 2_000_000;

function toData(document: Document.Parsed, text: string): Pick<YamlDocument, "value" | "alternative"> {
  if (measureExpanded(document.contents, new Map()) > 2 * text.length + maxExpansion)
    throw new EditError(
      "is too large when its YAML aliases are expanded. Manage the file with a file step instead",
    );
  const ambiguous = new Map<Scalar, unknown>();
  loadYaml().visit(document, {
    Scalar(role, scalar) {
      if (role === "key") return;
      // A program reads `!secret x` differently from `x`, so the two must not compare as equal.
      if (/^!./.test(scalar.tag ?? "")) scalar.value = `${scalar.tag} ${scalar.value}`;
      if (scalar.type !== "PLAIN" || scalar.tag !== undefined) return;
      const [value, alternative] = readBothVersions(scalar);
      if (value !== alternative) ambiguous.set(scalar, alternative);
      scalar.value = value;
    },
  });
  const value = expandAliases(document);
  for (const [scalar, alternative] of ambiguous) scalar.value = alternative;
  return { value, alternative: ambiguous.size === 0 ? undefined : expandAliases(document) };
}

/**
 * Returns the values of a plain scalar in PyYAML and in YAML 1.2. If a configuration cannot represent PyYAML's value,
 * such as a date, it returns the string and a description that differs from it.
 */
function readBothVersions({ source = "", value }: Scalar): readonly [unknown, unknown] {
  const type = findYamlScalarType(source);
  if (type === undefined) return [source, value];
  if (type === "null" || /^(?:true|false|0|[1-9][\d.]*)$/.test(source)) return [value, value];
  const old = loadYaml().parseDocument(source, { version: "1.1", intAsBigInt: true }).contents as Scalar;
  return type === "other" || typeof old.value === "string"
    ? [source, `${source} (not a string)`]
    : [old.value, value];
}

function expandAliases(document: Document.Parsed): Plain {
  try {
    // The library's own limit counts aliases rather than their size, and rejects ordinary Compose files.
    return toPlain(document.toJS({ mapAsMap: true, maxAliasCount: -1 }));
  } catch {
    throw invalidAliasError();
  }
}

const invalidAliasError = () =>
  new EditError(
    "contains undefined or circular YAML aliases, or merges a value that is not a mapping. Fix the aliases first",
  );

/**
 * Returns the approximate number of characters in a node with its aliases expanded, without expanding them.
 *
 * @param anchors the sizes of the anchors seen so far. The size is undefined while the anchor's node is being measured.
 */
function measureExpanded(node: unknown, anchors: Map<string, { size?: number }>): number {
  const { isAlias, isCollection, isPair, isScalar } = loadYaml();
  if (isPair(node)) return measureExpanded(node.key, anchors) + measureExpanded(node.value, anchors);
  if (isAlias(node)) {
    const size = anchors.get(node.source)?.size;
    if (size === undefined) throw invalidAliasError();
    return size;
  }
  if (!isScalar(node) && !isCollection(node)) return 0;
  const measured: { size?: number } = {};
  if (node.anchor !== undefined) anchors.set(node.anchor, measured);
  measured.size = isScalar(node)
    ? 1 + (node.source?.length ?? 0)
    : node.items.reduce<number>((sum, item) => sum + measureExpanded(item, anchors), 1);
  return measured.size;
}

function toPlain(data: unknown): Plain {
  if (data instanceof Map)
    return Object.fromEntries([...data].map(([name, item]) => [String(name), toPlain(item)]));
  if (Array.isArray(data)) return data.map(toPlain);
  if (typeof data === "number" || typeof data === "bigint") return toPlainNumber(data);
  return data === null || typeof data === "boolean" ? data : String(data);
}
