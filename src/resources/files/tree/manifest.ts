/**
 * @module The attribute `files` of a tree: what is to be at each relative path.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type Displayed,
  definiteValue,
  formatMode,
  knownEntries,
  type LocalEntry,
  type LocalTree,
  type Planned,
  parseMode,
  type SettingsDiff,
} from "../../framework/index.ts";
import { onOneLine } from "../directory/contents.ts";
import type { TreeSettings } from "./schema.ts";

export type Entry =
  | { readonly type: "file"; readonly mode: string | undefined; readonly sha256: string }
  | { readonly type: "directory"; readonly mode: string | undefined }
  | { readonly type: "link"; readonly target: string }
  /** Only observed: something of another type is there. */
  | { readonly type: "other" };

function parseEntry(text: string): Entry {
  const [type, bits = "", sha256 = ""] = text.split(" ");
  // After a read that found drift, words about that follow the type.
  const mode = /^[0-7]+$/.test(bits) ? bits : undefined;
  if (type === "file") return { type, mode, sha256 };
  if (type === "directory") return { type, mode };
  return type === "link" ? { type, target: text.slice("link ".length) } : { type: "other" };
}

type WithFiles = Pick<Planned<TreeSettings> | Displayed<TreeSettings>, "files">;

/** Returns the stored form of the entries, with each directory before its contents. The map is empty while they are unknown. */
export const storedEntries = ({ files }: WithFiles): ReadonlyMap<string, string> =>
  new Map(knownEntries(files));

/** Like {@link storedEntries}, with parsed entries. */
export const manifestOf = (tree: WithFiles): ReadonlyMap<string, Entry> =>
  new Map([...storedEntries(tree)].map(([name, text]) => [name, parseEntry(text)]));

/** The directories above a relative path, the innermost first. */
export function parentsOf(name: string): readonly string[] {
  const slash = name.lastIndexOf("/");
  return slash < 0 ? [] : [name.slice(0, slash), ...parentsOf(name.slice(0, slash))];
}

/** Settings with an effect on the host that `files` does not show. */
export const besideFiles = ["owner", "group", "purge"] as const;

/** @param tree undefined while `source` or `exclude` is not known */
export function planFiles(diff: SettingsDiff<TreeSettings>, tree: LocalTree | undefined): void {
  if (tree === undefined || !diff.isKnown("file_mode") || !diff.isKnown("directory_mode")) {
    diff.setNewComputed("files");
    return;
  }
  const problem = "problem" in tree ? tree.problem : [...tree.entries].map(whyNotCopied).find(Boolean);
  if ("problem" in tree || problem !== undefined) {
    diff.veto("source", "local-directory-read-failed", "Failed to read local directory", `${problem}.`);
    return;
  }
  const [file = 0o644, directory] = [
    definiteValue(diff.get("file_mode")),
    definiteValue(diff.get("directory_mode")),
  ].map((mode) => (mode === undefined ? undefined : parseMode(mode)));
  const files = Object.fromEntries(
    [...tree.entries].map(([name, entry]) => [name, formatEntry(entry, file, directory)]),
  );
  const isEdited =
    !isDeepStrictEqual(files, diff.lastApplied("files")) || besideFiles.some((name) => diff.hasChange(name));
  if (isEdited || !diff.isIgnored("source")) diff.setNew("files", files);
}

function formatEntry(entry: LocalEntry, fileMode: number, directoryMode: number | undefined): string {
  if (entry.type === "link") return `link ${entry.target}`;
  if (entry.type !== "file")
    return directoryMode === undefined ? "directory" : `directory ${formatMode(directoryMode)}`;
  return `file ${formatMode(entry.executable ? fileMode | ((fileMode & 0o444) >> 2) : fileMode)} ${entry.sha256}`;
}

/** Answers have a line for each name, and engines store all text in Unicode's normal form C. */
function whyNotCopied([name, entry]: readonly [string, LocalEntry]): string | undefined {
  const texts = entry.type === "link" ? `${name}/${entry.target}` : name;
  if (entry.type === "other")
    return `${onOneLine(name)} is not a regular file, directory or link, so it cannot be copied. Add it to "exclude"`;
  if (!/[\r\n]/.test(texts) && texts === texts.normalize("NFC")) return undefined;
  return `${onOneLine(name)} has a line break or a decomposed Unicode character in its name. Rename it, or add it to "exclude"`;
}
