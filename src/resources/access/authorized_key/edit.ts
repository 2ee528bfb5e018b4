/**
 * @module Edits the lines of an `authorized_keys` file. A key is known by its bytes, not by its options or comment.
 */

import { definiteValue, subtractStrings, type TextLine } from "../../framework/index.ts";
import {
  formatKeyLine,
  isBlank,
  type KeyLine,
  parseKeyLine,
  parseKeyLines,
} from "../shared/openssh/public-key.ts";
import { withLines } from "../shared/openssh/ssh-file.ts";
import type { AuthorizedKey } from "./schema.ts";

/** The settings that determine an edit. */
export type DeclaredKeys = Pick<AuthorizedKey, "key"> &
  Partial<Pick<AuthorizedKey, "options" | "state" | "exclusive">>;

/** Returns the lines that the object declares. If `options` is set, it replaces the options of each line. */
export function keysOf(settings: DeclaredKeys): readonly KeyLine[] {
  const keys = parseKeyLines(definiteValue(settings.key));
  const { options } = settings;
  return typeof options === "string"
    ? keys.map((key) => ({ ...key, before: options ? [options] : [] }))
    : keys;
}

export const optionsOf = ({ before }: KeyLine): string => before.join(" ");

/** Returns the keys (`TYPE BASE64`) that were edited out of the stored object. */
export function formerKeys(desired: DeclaredKeys, prior: DeclaredKeys | undefined): readonly string[] {
  const names = (settings: DeclaredKeys) => keysOf(settings).map(({ key }) => key);
  return prior === undefined || prior.state === "absent" ? [] : subtractStrings(names(prior), names(desired));
}

export const keysIn = (lines: readonly TextLine[]): readonly KeyLine[] =>
  lines.flatMap(({ text }) => parseKeyLine(text) ?? []);

/** The file's entries for the keys of the object. */
export function entriesFor(lines: readonly TextLine[], settings: DeclaredKeys): readonly KeyLine[] {
  const own = new Set(keysOf(settings).map(({ key }) => key));
  return keysIn(lines).filter(({ key }) => own.has(key));
}

/** @param prior the stored object: keys that only it has are removed in the same write */
export function editKeys(
  lines: readonly TextLine[],
  desired: DeclaredKeys,
  prior?: DeclaredKeys,
): readonly TextLine[] {
  const managed = new Set([...keysOf(desired).map(({ key }) => key), ...formerKeys(desired, prior)]);
  const wanted = new Set(desired.state === "absent" ? [] : keysOf(desired).map(formatKeyLine));
  const isExclusive = desired.exclusive === true && desired.state !== "absent";
  const kept = lines.filter(({ text }) => {
    const entry = parseKeyLine(text);
    // sshd may make more of a line than is understood here.
    if (entry === undefined) return !isExclusive || isBlank(text);
    return wanted.has(formatKeyLine(entry)) || !(isExclusive || managed.has(entry.key));
  });
  for (const entry of keysIn(kept)) wanted.delete(formatKeyLine(entry));
  return withLines(kept, [...wanted]);
}

/**
 * Returns the lines that stay in another file of the same user. A wanted key is removed only where the step restricts it and the
 * line has different options, because sshd would accept that line too.
 *
 * @param prior the stored object: keys that only it has are removed
 */
export function revokeKeys(
  lines: readonly TextLine[],
  desired: DeclaredKeys,
  prior?: DeclaredKeys,
): readonly TextLine[] {
  const [keys, former] = [keysOf(desired), formerKeys(desired, prior)];
  const isExclusive = desired.exclusive === true && desired.state !== "absent";
  return lines.filter(({ text }) => {
    const entry = parseKeyLine(text);
    if (entry === undefined) return !isExclusive || isBlank(text);
    const options = keys.filter(({ key }) => key === entry.key).map(optionsOf);
    if (options.length === 0) return !isExclusive && !former.includes(entry.key);
    return desired.state !== "absent" && (options.includes("") || options.includes(optionsOf(entry)));
  });
}
