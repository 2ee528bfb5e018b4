/** @module Detects the format of a sops file, and separates its data from its metadata. */
import { DecryptionError } from "../decryption-error.ts";
import {
  isList,
  isMapping,
  parseDotenvTree,
  parseJsonTree,
  parseYamlTree,
  type SopsMapping,
  type SopsNode,
} from "./sops-tree.ts";

/** The names are those of the `--input-type` option of sops. */
export type SopsFormat = "yaml" | "json" | "dotenv" | "binary";

/** A sops file that has not been decrypted. */
export interface SopsFile {
  readonly format: SopsFormat;
  /** The document without the key `sops`. A binary file has the single key `data`. */
  readonly data: SopsMapping;
  readonly metadata: SopsMapping;
}

/** Checks whether a text has the encrypted MAC of a sops file, in any format. This does not parse the text. */
export const isSopsText = (text: string): boolean =>
  text.includes("ENC[AES256_GCM,") && /(?:\b|sops_)mac["']?\s*[:=]\s*["']?ENC\[AES256_GCM,/.test(text);

/**
 * Parses a sops file. The format is detected from the content, so that names such as `.env.production` work. A binary
 * file is stored as JSON with the single key `data`, and only its name distinguishes it from a JSON document.
 *
 * @throws DecryptionError if the text is not a sops file in a supported format
 */
export function parseSopsFile(text: string, name: string): SopsFile {
  const notEncrypted = new DecryptionError(
    'the file is not encrypted with sops. Encrypt it with "sops encrypt --in-place", or read it with the file function',
  );
  if (!isSopsText(text)) throw notEncrypted;
  if (/^\[sops\]\r?$/m.test(text))
    throw new DecryptionError(
      'the INI format of sops is not supported. Encrypt the file with "--input-type binary --output-type binary" to use it as a string',
    );
  const syntax = /^sops_mac=/m.test(text) ? "dotenv" : /^\s*\{\s*"/.test(text) ? "json" : "yaml";
  const tree = { dotenv: parseDotenvTree, json: parseJsonTree, yaml: parseYamlTree }[syntax](text);
  const metadata = isMapping(tree) ? tree.get("sops") : undefined;
  if (!isMapping(tree) || !isMapping(metadata)) throw notEncrypted;
  const data = new Map([...tree].filter(([key]) => key !== "sops"));
  const isBinary =
    syntax === "json" && !name.endsWith(".json") && data.size === 1 && typeof data.get("data") === "string";
  return { format: isBinary ? "binary" : syntax, data, metadata };
}

/** Returns a scalar field of the metadata as a string, which is empty if the field is missing. */
export const getField = (metadata: SopsMapping, name: string): string => String(metadata.get(name) ?? "");

/** Returns the mappings in a list of the metadata, such as its `age` keys. */
export function getEntries(metadata: SopsMapping, name: string): readonly SopsMapping[] {
  const list = metadata.get(name);
  const items: readonly SopsNode[] = isMapping(list) ? [...list.values()] : isList(list) ? list : [];
  return items.filter(isMapping);
}
