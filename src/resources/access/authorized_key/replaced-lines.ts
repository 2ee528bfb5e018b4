/** @module Describes the existing lines that an update replaces when a step starts to manage their key (G3). */

import { at, pathEquals, quoted, type SettingChange, type TextLine } from "../../framework/index.ts";
import { getKeyFingerprint, parseKeyLines, type SshPublicKeyLine } from "../shared/openssh/public-key.ts";
import { getFileLines, listPerUserFiles } from "./additional-key-files.ts";
import { editKeys, findDeclaredEntries, formatKeyOptions, revokeKeys } from "./edit.ts";
import type { UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeyStepValues } from "./schema.ts";

/**
 * Returns a plan line for each existing line that is replaced because an update adds its key to the step. The diff of
 * `key` does not contain these lines, because the refresh only reads the keys that the step already manages.
 */
export function describeReplacedLines(
  facts: UserAuthorizedKeysFiles,
  settings: AuthorizedKeyStepValues,
  changes: readonly SettingChange[],
): readonly string[] {
  const getOldValue = (name: string) => changes.find(({ path }) => pathEquals(path, at(name)))?.before;
  const oldKeys = getOldValue("state") === "absent" ? "" : getOldValue("key");
  if (typeof oldKeys !== "string") return [];
  const managed = new Set(parseKeyLines(oldKeys).map(({ key }) => key));
  const describe = (lines: readonly TextLine[], edit: typeof editKeys, path?: string) => {
    const remaining = new Set(edit(lines, settings).map(({ text }) => text));
    const removed = lines.filter(({ text }) => !remaining.has(text));
    return findDeclaredEntries(removed, settings)
      .filter(({ key }) => !managed.has(key))
      .map((entry) => describeLine(entry, path));
  };
  return [
    ...describe(facts.lines, editKeys),
    ...listPerUserFiles(facts).flatMap((file) => describe(getFileLines(file), revokeKeys, file.path)),
  ];
}

/** Matches the key options whose values may contain secrets. Side effects are shown even if `key` is sensitive. */
const secretOptionPattern = /\b(command|environment)="(?:\\"|[^"])*"?/gi;

function describeLine(entry: SshPublicKeyLine, path: string | undefined): string {
  const options = formatKeyOptions(entry).replace(secretOptionPattern, '$1="..."');
  const file = path === undefined ? "" : ` in ${quoted(path)}`;
  const effect = options === "" ? "which has no options" : `which has the options ${quoted(options)}`;
  return `replaces the line of the key ${getKeyFingerprint(entry)} ${quoted(entry.comment.slice(0, 80))}${file}, ${effect}`;
}
