/** @module Parses the values in the `files` attribute of a tree, each of which describes one entry. */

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
