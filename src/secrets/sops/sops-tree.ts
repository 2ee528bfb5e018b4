/** @module Parses the formats of sops into one kind of tree, which keeps the order of keys because the MAC depends on it. */
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../values/json/json-syntax-error.ts";
import { DecryptionError } from "../decryption-error.ts";

/** A value in a sops file. As in sops, integers (`bigint`) are distinct from floating-point numbers (`number`). */
export type SopsNode = SopsScalar | null | readonly SopsNode[] | SopsMapping;
export type SopsScalar = string | bigint | number | boolean;
export type SopsMapping = ReadonlyMap<string, SopsNode>;

export const isMapping = (node: SopsNode | undefined): node is SopsMapping => node instanceof Map;
export const isList = (node: SopsNode | undefined): node is readonly SopsNode[] => Array.isArray(node);

/** Loads the `yaml` library on first use. */
const yaml = (): typeof import("yaml") => require("yaml");

function addEntry(mapping: Map<string, SopsNode>, key: string, value: SopsNode): void {
  if (mapping.has(key)) throw new DecryptionError(`the key ${JSON.stringify(key)} occurs twice`);
  mapping.set(key, value);
}

/** sops reads an integer that does not fit in 64 bits as a floating-point number. */
const limitInteger = (integer: bigint): bigint | number =>
  BigInt.asIntN(64, integer) === integer ? integer : Number(integer);

/** @throws DecryptionError if the syntax is invalid */
export function parseJsonTree(text: string): SopsNode {
  const scanner = new JsonScanner(text);
  const read = (): SopsNode => {
    switch (scanner.kind()) {
      case "object": {
        const mapping = new Map<string, SopsNode>();
        scanner.object((key) => addEntry(mapping, key, read()));
        return mapping;
      }
      case "array": {
        const list: SopsNode[] = [];
        scanner.array(() => void list.push(read()));
        return list;
      }
      case "string":
        return scanner.string();
      case "number": {
        const number = scanner.number();
        return /^-?\d+$/.test(number) && number !== "-0" ? limitInteger(BigInt(number)) : Number(number);
      }
      default:
        return scanner.word();
    }
  };
  try {
    const tree = read();
    scanner.finish();
    return tree;
  } catch (error) {
    throw error instanceof JsonSyntaxError ? new DecryptionError(`invalid JSON: ${error.message}`) : error;
  }
}

/** @throws DecryptionError if the syntax is invalid, or if the text has several documents */
export function parseYamlTree(text: string): SopsNode {
  const { isAlias, isMap, isScalar, isSeq, parseAllDocuments } = yaml();
  const [document, ...others] = parseAllDocuments(text, { schema: "failsafe", uniqueKeys: false });
  if (others.length > 0)
    throw new DecryptionError(
      "the file contains several YAML documents, which is not supported. Put each document in its own file",
    );
  // The library's message is not used because it quotes a line, which may not be encrypted yet.
  const [error] = document?.errors ?? [];
  if (error !== undefined) throw new DecryptionError(`invalid YAML in line ${error.linePos?.[0].line ?? 1}`);
  const convert = (node: unknown): SopsNode => {
    // sops expands aliases when it writes a file.
    if (isAlias(node)) throw new DecryptionError("the file contains a YAML alias, so sops did not write it");
    if (isSeq(node)) return node.items.map(convert);
    if (isScalar(node)) {
      const isString = node.tag === undefined ? node.type !== "PLAIN" : node.tag.endsWith(":str");
      // The library converts "<<" to a symbol, even if it is not a key.
      const value = node.source ?? "";
      return isString ? value : resolvePlainScalar(value);
    }
    if (!isMap(node)) return null;
    const mapping = new Map<string, SopsNode>();
    // The source is used because the value of a merge key is a symbol.
    for (const { key, value } of node.items)
      addEntry(mapping, (isScalar(key) ? key.source : undefined) ?? String(key), convert(value));
    return mapping;
  };
  return convert(document?.contents);
}

/** Converts an unquoted scalar by the rules of go-yaml 3, which sops uses. Timestamps remain strings. */
function resolvePlainScalar(text: string): SopsScalar | null {
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(text)) return /^t/i.test(text);
  if (/^[-+]?\.(inf|Inf|INF)$/.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  if (/^\.(nan|NaN|NAN)$/.test(text)) return Number.NaN;
  const [, sign, digits = ""] = /^([-+]?)([\d.].*)$/.exec(text) ?? [];
  const number = digits.replaceAll("_", "");
  const withSign = sign === "-" ? -1 : 1;
  if (/^(0[0-7]+|[1-9]\d*|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.test(number) || (number === "0" && sign !== "-"))
    return limitInteger(BigInt(withSign) * BigInt(number.replace(/^0(?=\d)/, "0o")));
  const isFloat = /^(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(number) && Number.isFinite(Number(number));
  return isFloat ? withSign * Number(number) : text;
}

/**
 * Parses a dotenv file as sops does: quotes and spaces are part of the value, and `\n` is a line break. The metadata is
 * in variables such as `sops_age__list_0__map_enc`, and is returned as a tree under the key `sops`.
 *
 * @throws DecryptionError if a line is not an assignment or a comment
 */
export function parseDotenvTree(text: string): SopsMapping {
  const mapping = new Map<string, SopsNode>();
  const metadata = new Map<string, SopsNode>();
  // Git on Windows converts the line endings (getsops/sops#2293). Otherwise, a carriage return is part of a value.
  const lineEnding = /^sops_mac=[^\r\n]*\r\n/m.test(text) ? "\r\n" : "\n";
  for (const [index, line] of text.split(lineEnding).entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name, escaped = ""] = /^([^=]*)=(.*)$/s.exec(line) ?? [];
    if (name === undefined) throw new DecryptionError(`line ${index + 1} is not of the form NAME=VALUE`);
    const value = escaped.replaceAll("\\n", "\n");
    if (name.startsWith("sops_")) setPath(metadata, name.slice(5).split(/__(?:list|map)_/), value);
    else addEntry(mapping, name, value);
  }
  addEntry(mapping, "sops", metadata);
  return mapping;
}

/** Stores a value in nested mappings. A list becomes a mapping whose keys are the indexes. */
function setPath(mapping: Map<string, SopsNode>, [key = "", ...rest]: string[], value: string): void {
  if (rest.length === 0) return void mapping.set(key, value);
  const existing = mapping.get(key);
  const inner = new Map(isMapping(existing) ? existing : []);
  mapping.set(key, inner);
  setPath(inner, rest, value);
}
