/**
 * @module Plans and parses the `files` attribute of a tree, which describes the desired entry at each relative path.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type Displayed,
  definiteValue,
  formatMode,
  knownEntries,
  type LocalEntry,
  type LocalTree,
  memoize,
  type Planned,
  plainEntries,
  resolveMode,
  type SettingsDiff,
} from "../../framework/index.ts";
import { quoteIfNeeded } from "../directory/entries-to-fix-or-purge.ts";
import { parseEntry, type TreeEntry } from "./entry.ts";
import type { TreeSettings } from "./schema.ts";

type TreeFilesAttribute = Pick<Planned<TreeSettings> | Displayed<TreeSettings>, "files">;

/** Memoises a function of the `files` attribute, which is large and is read many times for each plan. */
function memoizeByFiles<T>(compute: (tree: TreeFilesAttribute) => T): (tree: TreeFilesAttribute) => T {
  const forMap = memoize((files: object) => compute({ files } as TreeFilesAttribute));
  return (tree) =>
    typeof tree.files === "object" && tree.files !== null ? forMap(tree.files) : compute(tree);
}

/**
 * Returns the unparsed entries of `files`, with each directory before its contents. The map is empty if `files` is
 * unknown.
 */
export const getStoredEntries = memoizeByFiles(
  ({ files }): ReadonlyMap<string, string> => new Map(knownEntries(files)),
);

/** Returns the parsed entries of `files`, keyed by relative path. */
export const parseManifest = memoizeByFiles((tree): ReadonlyMap<string, TreeEntry> => {
  const entries = new Map<string, TreeEntry>();
  getStoredEntries(tree).forEach((text, name) => {
    entries.set(name, parseEntry(text));
  });
  return entries;
});

/** Returns the parent directories of a relative path, starting with the innermost. */
export function listParents(name: string): readonly string[] {
  const slash = name.lastIndexOf("/");
  return slash < 0 ? [] : [name.slice(0, slash), ...listParents(name.slice(0, slash))];
}

/**
 * The settings that affect the host but are not reflected in the `files` attribute, which records only file types,
 * modes, hashes and link targets.
 */
export const settingsOutsideManifest = ["owner", "group", "keep_permissions", "purge"] as const;

/**
 * Plans the `files` attribute from the source directory, or rejects the plan if the source cannot be copied.
 *
 * @param tree the contents of the source directory, or undefined if `source` or `exclude` is unknown
 */
export function planFiles(diff: SettingsDiff<TreeSettings>, tree: LocalTree | undefined): void {
  if (tree === undefined || !diff.isKnown("file_mode") || !diff.isKnown("directory_mode")) {
    diff.setNewComputed("files");
    return;
  }
  const problem = "problem" in tree ? tree.problem : [...tree.entries].map(checkCopyable).find(Boolean);
  if ("problem" in tree || problem !== undefined) {
    diff.veto("source", "local-directory-read-failed", "Failed to read local directory", `${problem}.`);
    return;
  }
  const file = resolveMode(definiteValue(diff.get("file_mode")) ?? "") ?? 0o644;
  const directory = resolveMode(definiteValue(diff.get("directory_mode")) ?? "", { kind: "directory" });
  const files = plainEntries(tree.entries, (entry) => formatEntry(entry, file, directory));
  const isEdited = () =>
    !isDeepStrictEqual(files, diff.lastApplied("files")) ||
    settingsOutsideManifest.some((name) => diff.hasChange(name));
  if (!diff.isIgnored("source") || isEdited()) diff.setNew("files", files);
}

function formatEntry(entry: LocalEntry, fileMode: number, directoryMode: number | undefined): string {
  if (entry.type === "link") return `link ${entry.target}`;
  if (entry.type !== "file")
    return directoryMode === undefined ? "directory" : `directory ${formatMode(directoryMode)}`;
  return `file ${formatMode(entry.executable ? fileMode | ((fileMode & 0o444) >> 2) : fileMode)} ${entry.sha256}`;
}

/**
 * Returns the reason why a source entry cannot be copied, or undefined if it can. Names cannot contain line breaks
 * because the host's output is parsed line by line. They must be in Unicode NFC because OpenTofu normalises strings.
 */
function checkCopyable([name, entry]: readonly [string, LocalEntry]): string | undefined {
  const texts = entry.type === "link" ? `${name}/${entry.target}` : name;
  if (entry.type === "other")
    return `${quoteIfNeeded(name)} is not a regular file, directory or link, so it cannot be copied. Add it to "exclude"`;
  if (!/[\r\n]/.test(texts) && texts === texts.normalize("NFC")) return undefined;
  return `${quoteIfNeeded(name)} has a line break or a decomposed Unicode character in its name. Rename it, or add it to "exclude"`;
}
