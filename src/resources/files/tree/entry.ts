/** @module Parses the values in the `files` attribute of a tree, each of which describes one entry. */

import { type DeliveredEntry, isPlainObject, type Plain } from "../../framework/index.ts";

/** The desired permissions of an entry, in octal and as a number. Both are undefined if the mode is not managed. */
interface EntryMode {
  readonly mode: string | undefined;
  readonly bits: number | undefined;
}

/** The desired state of one path in a tree. */
export type TreeEntry =
  | ({ readonly type: "file"; readonly sha256: string } & EntryMode)
  | ({ readonly type: "directory" } & EntryMode)
  | { readonly type: "link"; readonly target: string }
  /** An entry with an unexpected file type. It can be found on a host, but is never part of the desired state. */
  | { readonly type: "other" };

/** Parses one value of `files`. */
export function parseEntry(text: string): TreeEntry {
  const [type, word = "", sha256 = ""] = text.split(" ");
  // If a refresh found drift, the type is followed by a description of the drift instead of a mode.
  const mode = /^[0-7]+$/.test(word) ? word : undefined;
  const bits = mode === undefined ? undefined : Number.parseInt(mode, 8);
  if (type === "file") return { type, mode, bits, sha256 };
  if (type === "directory") return { type, mode, bits };
  return type === "link" ? { type, target: text.slice("link ".length) } : { type: "other" };
}

/** Returns the entries of a tree for conflict detection. The result is empty if `files` or `source` is unknown. */
export function listDeliveredEntries(
  files: Plain | undefined,
  source: Plain | undefined,
): ReadonlyMap<string, DeliveredEntry> {
  const entries = new Map<string, DeliveredEntry>();
  if (files === undefined || !isPlainObject(files) || typeof source !== "string") return entries;
  for (const [name, text] of Object.entries(files)) {
    const entry = parseEntry(String(text));
    if (entry.type === "link") entries.set(name, { fileType: "link", leadsTo: entry.target });
    if (entry.type === "directory") entries.set(name, { fileType: "directory", mode: entry.mode });
    if (entry.type === "file")
      entries.set(name, {
        fileType: "file",
        mode: entry.mode,
        sha256: entry.sha256,
        localPath: `${source}/${name}`,
      });
  }
  return entries;
}
