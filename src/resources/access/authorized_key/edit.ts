/**
 * @module Edits the lines of an `authorized_keys` file. Keys are compared by their key data, ignoring options and
 * comments.
 */

import { definiteValue, subtractStrings, type TextLine } from "../../framework/index.ts";
import {
  formatKeyLine,
  isBlankOrComment,
  parseKeyLine,
  parseKeyLines,
  type SshPublicKeyLine,
} from "../shared/openssh/public-key.ts";
import { insertLines } from "../shared/openssh/ssh-file.ts";
import type { AuthorizedKeyStepValues } from "./schema.ts";

/** The settings that determine how an `authorized_keys` file is edited. */
export type AuthorizedKeysEditSettings = Pick<AuthorizedKeyStepValues, "key"> &
  Partial<Pick<AuthorizedKeyStepValues, "options" | "state" | "exclusive">>;

/** Parses the keys that a step declares. If `options` is set, it replaces the options of each key. */
export function parseDeclaredKeys(settings: AuthorizedKeysEditSettings): readonly SshPublicKeyLine[] {
  const keys = parseKeyLines(definiteValue(settings.key));
  const { options } = settings;
  return typeof options === "string"
    ? keys.map((key) => ({ ...key, before: options ? [options] : [] }))
    : keys;
}

export const formatKeyOptions = ({ before }: SshPublicKeyLine): string => before.join(" ");

/** Returns the keys (`TYPE BASE64`) that are in the prior state but are no longer declared. */
export function listRemovedKeys(
  desired: AuthorizedKeysEditSettings,
  prior: AuthorizedKeysEditSettings | undefined,
): readonly string[] {
  const names = (settings: AuthorizedKeysEditSettings) => parseDeclaredKeys(settings).map(({ key }) => key);
  return prior === undefined || prior.state === "absent" ? [] : subtractStrings(names(prior), names(desired));
}

export const parseKeyEntries = (lines: readonly TextLine[]): readonly SshPublicKeyLine[] =>
  lines.flatMap(({ text }) => parseKeyLine(text) ?? []);

/** Returns the entries of an `authorized_keys` file that match one of the configured SSH keys. */
export function findDeclaredEntries(
  lines: readonly TextLine[],
  settings: AuthorizedKeysEditSettings,
): readonly SshPublicKeyLine[] {
  const declaredKeys = new Set(parseDeclaredKeys(settings).map(({ key }) => key));
  return parseKeyEntries(lines).filter(({ key }) => declaredKeys.has(key));
}

/**
 * Returns the lines of an `authorized_keys` file after the declared keys have been added or removed.
 *
 * @param prior the prior state. Its keys are removed in the same write if they are no longer declared.
 */
export function editKeys(
  lines: readonly TextLine[],
  desired: AuthorizedKeysEditSettings,
  prior?: AuthorizedKeysEditSettings,
): readonly TextLine[] {
  const managed = new Set([
    ...parseDeclaredKeys(desired).map(({ key }) => key),
    ...listRemovedKeys(desired, prior),
  ]);
  const desiredLines = new Set(
    desired.state === "absent" ? [] : parseDeclaredKeys(desired).map(formatKeyLine),
  );
  const isExclusive = desired.exclusive === true && desired.state !== "absent";
  const remainingLines = lines.filter(({ text }) => {
    const entry = parseKeyLine(text);
    // With `exclusive = true`, remove unparsable lines as well, because sshd might still accept them as keys.
    if (entry === undefined) return !isExclusive || isBlankOrComment(text);
    return desiredLines.has(formatKeyLine(entry)) || !(isExclusive || managed.has(entry.key));
  });
  for (const entry of parseKeyEntries(remainingLines)) desiredLines.delete(formatKeyLine(entry));
  return insertLines(remainingLines, [...desiredLines]);
}

/** Checks whether {@link editKeys} adds a line, as opposed to only revoking keys. */
export const addsLines = (lines: readonly TextLine[], desired: AuthorizedKeysEditSettings): boolean =>
  desired.state !== "absent" &&
  subtractStrings(parseDeclaredKeys(desired).map(formatKeyLine), parseKeyEntries(lines).map(formatKeyLine))
    .length > 0;

/**
 * Removes revoked keys from a secondary key file, such as `authorized_keys2`. If the step restricts a key with options
 * such as `from=`, copies of that key with different options are removed too, because they would bypass the
 * restriction.
 *
 * @param prior the prior state. Its keys are removed if they are no longer declared.
 */
export function revokeKeys(
  lines: readonly TextLine[],
  desired: AuthorizedKeysEditSettings,
  prior?: AuthorizedKeysEditSettings,
): readonly TextLine[] {
  const [keys, former] = [parseDeclaredKeys(desired), new Set(listRemovedKeys(desired, prior))];
  const isExclusive = desired.exclusive === true && desired.state !== "absent";
  return lines.filter(({ text }) => {
    const entry = parseKeyLine(text);
    if (entry === undefined) return !isExclusive || isBlankOrComment(text);
    const options = keys.filter(({ key }) => key === entry.key).map(formatKeyOptions);
    if (options.length === 0) return !isExclusive && !former.has(entry.key);
    return desired.state !== "absent" && (options.includes("") || options.includes(formatKeyOptions(entry)));
  });
}
