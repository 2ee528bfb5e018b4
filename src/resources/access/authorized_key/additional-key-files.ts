/**
 * @module Revokes SSH keys from a user's secondary key files, such as `authorized_keys2`. Conn3x never adds keys to
 * these files.
 */

import {
  type Diagnostic,
  quoted,
  type TextLine,
  warningAt,
  withFailureCause,
} from "../../framework/index.ts";
import { listRemovedKeys, revokeKeys } from "./edit.ts";
import { type AdditionalKeyFile, locateKeyFile, type UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeyStepValues } from "./schema.ts";

export const getFileLines = ({ found }: AdditionalKeyFile): readonly TextLine[] =>
  found.state === "present" ? found.facts.lines : [];

/**
 * Returns the user's secondary key files, such as `authorized_keys2`, excluding files that are shared with other users.
 */
export const listPerUserFiles = ({ others }: UserAuthorizedKeysFiles): readonly AdditionalKeyFile[] =>
  others.filter(({ isShared }) => !isShared);

/** Checks whether a secondary key file, such as `authorized_keys2`, contains an SSH key that must be revoked. */
export const hasRevokedLine = (
  file: AdditionalKeyFile,
  desired: AuthorizedKeyStepValues,
  prior?: AuthorizedKeyStepValues,
): boolean => revokeKeys(getFileLines(file), desired, prior).length < getFileLines(file).length;

const formatPathSetting = ({ path }: AdditionalKeyFile): string => `path = ${quoted(path)}`;

/** Returns a warning if the step adds keys to a file that sshd does not read. */
export function checkFileIsUsed(
  facts: UserAuthorizedKeysFiles,
  desired: AuthorizedKeyStepValues,
): Diagnostic | undefined {
  if (!facts.isIgnored || desired.state === "absent") return undefined;
  // Shared files are not suggested, because a key in one could also log in as other users.
  const [file] = listPerUserFiles(facts);
  const advice = file === undefined ? "Change AuthorizedKeysFile" : `Set ${formatPathSetting(file)}`;
  const detail = `The AuthorizedKeysFile option of sshd does not include ${locateKeyFile(desired)}, so the keys in that file cannot be used to log in. ${advice}.`;
  return warningAt("path", "key-file-unused-by-sshd", "Key file is not used by sshd", detail);
}

/**
 * Returns a warning if a revoked SSH key might still grant access because it cannot be removed from another file that
 * sshd reads. During apply, this warning becomes an error.
 */
export function checkRevocation(
  facts: UserAuthorizedKeysFiles,
  desired: AuthorizedKeyStepValues,
  prior?: AuthorizedKeyStepValues,
): Diagnostic | undefined {
  const problem = (detail: string) => warningAt("key", "key-revocation-failed", "Cannot revoke key", detail);
  const revokes =
    desired.state === "absent" || desired.exclusive === true || listRemovedKeys(desired, prior).length > 0;
  for (const file of desired.state === "absent" ? facts.others : listPerUserFiles(facts)) {
    const subject = `sshd also reads ${quoted(file.path)} for ${desired.user}`;
    if (revokes && file.found.state === "unreadable")
      return withFailureCause(
        problem(`${subject}, but that file ${file.found.why}. Remove it, or replace it with a regular file.`),
        file.found.cause,
      );
    if (file.isShared && hasRevokedLine(file, desired))
      return problem(
        `${subject}, and that file contains the key. By default, Conn3x does not edit the file, because other users may depend on it. To revoke the key, add an earlier step that sets ${formatPathSetting(file)}.`,
      );
  }
  return undefined;
}

/**
 * Warns if `exclusive = true` leaves unmanaged SSH keys in place because they are in a key file that several users
 * share.
 */
export const warnAboutSharedFiles = (
  { others }: UserAuthorizedKeysFiles,
  desired: AuthorizedKeyStepValues,
): readonly Diagnostic[] =>
  others
    .filter((file) => desired.exclusive === true && file.isShared && hasRevokedLine(file, desired))
    .map((file) =>
      warningAt(
        "exclusive",
        "shared-file-keys-kept",
        "Keys in a shared file are kept",
        `The keys in ${quoted(file.path)} can still be used to log in as ${desired.user}. The setting "exclusive" does not apply to that file, because other users may depend on it. To manage the file, add a step with ${formatPathSetting(file)}.`,
      ),
    );
