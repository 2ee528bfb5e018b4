/**
 * @module Tracks each SSH key of an `authorized_key` step individually, so that a key is not revoked while another step
 * still manages it. A key is identified by its file and its fingerprint.
 */

import type { Key, Ownership, Stored } from "../../framework/index.ts";
import { includesKey, listPartNames, pathKey } from "../../framework/index.ts";
import { createGrantMatcher } from "../grants/grant-key.ts";
import { parseKeyStatement } from "../grants/parse-grant-file.ts";
import { formatKeyLine, getKeyFingerprint, type SshPublicKeyLine } from "../shared/openssh/public-key.ts";
import { getFileLines, listPerUserFiles } from "./additional-key-files.ts";
import { findDeclaredEntries, formatKeyOptions, parseDeclaredKeys, parseKeyEntries } from "./edit.ts";
import { getKeyFileId, type UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeySettings, AuthorizedKeyStepValues } from "./schema.ts";

/** Returns the claim key of a step's key file as the settings name it. It survives a move of the home directory. */
export const getKeyFileKey = (settings: Pick<AuthorizedKeyStepValues, "user" | "path">): Key => [
  `key file:${getKeyFileId(settings)}`,
];

/** Returns the keys, as `TYPE BASE64`, that already grant the access that a step declares. */
export function listAuthorizedKeys(
  facts: UserAuthorizedKeysFiles,
  settings: AuthorizedKeyStepValues,
): readonly string[] {
  // A key in a secondary file such as `authorized_keys2` only counts as already authorized if its options are
  // identical. Different options would grant different access.
  const keysInOtherFiles = parseKeyEntries(listPerUserFiles(facts).flatMap(getFileLines)).filter((entry) =>
    parseDeclaredKeys(settings).some(
      (declared) => declared.key === entry.key && formatKeyOptions(declared) === formatKeyOptions(entry),
    ),
  );
  return [...parseKeyEntries(facts.lines), ...keysInOtherFiles].map(({ key }) => key);
}

const listGrantedKeys = (settings: AuthorizedKeyStepValues) =>
  settings.state === "absent" ? [] : parseDeclaredKeys(settings);

const withKeys = (settings: AuthorizedKeyStepValues, keys: readonly SshPublicKeyLine[]) => ({
  ...settings,
  state: "present" as const,
  key: keys.map(formatKeyLine).join("\n"),
});

function selectCreated(
  keys: readonly SshPublicKeyLine[],
  { created }: Ownership,
): readonly SshPublicKeyLine[] {
  const fingerprints = listPartNames(created, "key");
  return keys.filter((key) => fingerprints.includes(getKeyFingerprint(key)));
}

/** Returns the prior settings without the keys that another step declares for the same user, or in the file at `path`. */
export function withoutKeptKeys(prior: AuthorizedKeyStepValues, { kept }: Ownership, path?: string) {
  const files = [getKeyFileKey(prior), ...(path === undefined ? [] : [pathKey(path)])];
  const fingerprints = listPartNames(
    kept.filter((key) => includesKey(files, key.slice(0, -1))),
    "key",
  );
  const isInOtherStep = createGrantMatcher(kept);
  const isKept = (key: SshPublicKeyLine) =>
    fingerprints.includes(getKeyFingerprint(key)) ||
    isInOtherStep(parseKeyStatement(Buffer.from(formatKeyLine(key)).toString("latin1")));
  return withKeys(
    prior,
    listGrantedKeys(prior).filter((key) => !isKept(key)),
  );
}

/**
 * Returns the prior settings with only the keys that a removal revokes. An adopted key stays if Conn3x only stops managing it,
 * or if sshd would then accept the key with other options from a file that the step does not edit.
 */
export function selectRemovableKeys(
  prior: Stored<AuthorizedKeySettings>,
  ownership: Ownership,
  facts?: UserAuthorizedKeysFiles,
) {
  const keys = listGrantedKeys(prior);
  const created = new Set(prior.on_remove === "delete" ? keys : selectCreated(keys, ownership));
  const shared = facts?.others.filter(({ isShared }) => isShared).flatMap(getFileLines) ?? [];
  const copies = findDeclaredEntries([...shared, ...(facts?.linesOutsidePath ?? [])], prior);
  const masksCopy = (entry: SshPublicKeyLine) =>
    entry.before.length > 0 &&
    copies.some((copy) => copy.key === entry.key && formatKeyOptions(copy) !== formatKeyOptions(entry));
  const revoked = keys.filter((entry) => created.has(entry) || !(ownership.keepsAccess || masksCopy(entry)));
  return withoutKeptKeys(withKeys(prior, revoked), ownership);
}

/** Completes the prior settings with the keys in the file that Conn3x has added for the step. */
export const withCreatedKeys = (
  prior: AuthorizedKeyStepValues,
  { lines }: UserAuthorizedKeysFiles,
  ownership: Ownership,
): AuthorizedKeyStepValues =>
  withKeys(prior, [...listGrantedKeys(prior), ...selectCreated(parseKeyEntries(lines), ownership)]);
