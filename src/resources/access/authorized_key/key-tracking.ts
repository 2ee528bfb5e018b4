/**
 * @module Tracks each SSH key of an `authorized_key` step individually, so that a key is not revoked while another step
 * still manages it. A key is identified by its file and its fingerprint.
 */

import type { ListItemTrackingHooks } from "../../framework/index.ts";
import { formatKeyLine, getKeyFingerprint, type SshPublicKeyLine } from "../shared/openssh/public-key.ts";
import { getFileLines, listPerUserFiles } from "./additional-key-files.ts";
import { formatKeyOptions, parseDeclaredKeys, parseKeyEntries } from "./edit.ts";
import { getKeyFileId, type UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeySettings, AuthorizedKeyStepValues } from "./schema.ts";

/** Returns the name under which one key of a step is tracked. */
export const formatMemberName = (settings: AuthorizedKeyStepValues, key: SshPublicKeyLine): string =>
  `${getKeyFileId(settings)} ${getKeyFingerprint(key)}`;

/** Returns an identifier of the form `FILE FINGERPRINT` for each SSH key that the step authorizes. */
export const listDeclaredMembers = (settings: AuthorizedKeyStepValues): readonly string[] =>
  settings.state === "absent"
    ? []
    : parseDeclaredKeys(settings).map((key) => formatMemberName(settings, key));

export const keyMembers: ListItemTrackingHooks<AuthorizedKeySettings, UserAuthorizedKeysFiles> = {
  declared: ({ settings }) => listDeclaredMembers(settings),
  existing({ facts, settings }) {
    // A key in a secondary file such as `authorized_keys2` only counts as already authorized if its options are
    // identical. Different options would grant different access.
    const keysInOtherFiles = parseKeyEntries(listPerUserFiles(facts).flatMap(getFileLines)).filter((entry) =>
      parseDeclaredKeys(settings).some(
        (declared) => declared.key === entry.key && formatKeyOptions(declared) === formatKeyOptions(entry),
      ),
    );
    return [...parseKeyEntries(facts.lines), ...keysInOtherFiles].map((key) =>
      formatMemberName(settings, key),
    );
  },
  filter({ prior, keeps }) {
    const remainingKeys = parseDeclaredKeys(prior).filter((key) => keeps(formatMemberName(prior, key)));
    return { key: remainingKeys.map(formatKeyLine).join("\n") };
  },
  append: ({ prior, added }) => ({ key: [prior.key, added.key].join("\n") }),
  withDeclared: ({ facts, isDeclared, prior }) => ({ ...facts, isDeclared, stored: prior }),
};

/**
 * Returns the prior state without the SSH keys that another step still manages in the file at `path`. This prevents
 * those keys from being revoked.
 */
export function withoutKeysDeclaredIn(
  path: string | undefined,
  { isDeclared }: UserAuthorizedKeysFiles,
  prior: AuthorizedKeyStepValues,
): AuthorizedKeyStepValues {
  if (path === undefined || isDeclared === undefined || prior.path !== null) return prior;
  const revoked = parseDeclaredKeys(prior).filter((key) => !isDeclared(`${path} ${getKeyFingerprint(key)}`));
  return { ...prior, key: revoked.map(formatKeyLine).join("\n") };
}
