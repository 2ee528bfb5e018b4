/**
 * @module Edits the lines of an `authorized_keys` file. A key is known by its bytes, not by its options or comment.
 */
import type { PlainObject } from "../../../values/plain.ts";
import { wantsAbsent } from "../../framework/accounts/settings.ts";
import { setting } from "../../framework/paths/settings.ts";
import { without } from "../../framework/string-sets.ts";
import type { TextLine } from "../../framework/text/lines.ts";
import {
  formatKeyLine,
  isBlank,
  type KeyLine,
  parseKeyLine,
  parseKeyLines,
} from "../shared/openssh/public-key.ts";
import { withLines } from "../shared/openssh/ssh-file.ts";

/** Returns the lines that the object declares. If `options` is set, it replaces the options of each line. */
export function keysOf(object: PlainObject): readonly KeyLine[] {
  const keys = parseKeyLines(setting(object, "key"));
  const { options } = object;
  return typeof options === "string"
    ? keys.map((key) => ({ ...key, before: options ? [options] : [] }))
    : keys;
}

export const optionsOf = ({ before }: KeyLine): string => before.join(" ");

/** Returns the keys (`TYPE BASE64`) that were edited out of the stored object. */
export function formerKeys(want: PlainObject, prior: PlainObject | undefined): readonly string[] {
  const names = (object: PlainObject) => keysOf(object).map(({ key }) => key);
  return prior === undefined || wantsAbsent(prior) ? [] : without(names(prior), names(want));
}

export const keysIn = (lines: readonly TextLine[]): readonly KeyLine[] =>
  lines.flatMap(({ text }) => parseKeyLine(text) ?? []);

/** The file's entries for the keys of the object. */
export function entriesFor(lines: readonly TextLine[], object: PlainObject): readonly KeyLine[] {
  const own = new Set(keysOf(object).map(({ key }) => key));
  return keysIn(lines).filter(({ key }) => own.has(key));
}

/** @param prior the stored object: keys that only it has are removed in the same write */
export function editKeys(
  lines: readonly TextLine[],
  want: PlainObject,
  prior?: PlainObject,
): readonly TextLine[] {
  const managed = new Set([...keysOf(want).map(({ key }) => key), ...formerKeys(want, prior)]);
  const wanted = new Set(wantsAbsent(want) ? [] : keysOf(want).map(formatKeyLine));
  const isExclusive = want.exclusive === true && !wantsAbsent(want);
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
  want: PlainObject,
  prior?: PlainObject,
): readonly TextLine[] {
  const [keys, former] = [keysOf(want), formerKeys(want, prior)];
  const isExclusive = want.exclusive === true && !wantsAbsent(want);
  return lines.filter(({ text }) => {
    const entry = parseKeyLine(text);
    if (entry === undefined) return !isExclusive || isBlank(text);
    const options = keys.filter(({ key }) => key === entry.key).map(optionsOf);
    if (options.length === 0) return !isExclusive && !former.includes(entry.key);
    return !wantsAbsent(want) && (options.includes("") || options.includes(optionsOf(entry)));
  });
}
