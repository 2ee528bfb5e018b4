/** @module Tracks each key of an `authorized_key` step individually, as a member named `FILE FINGERPRINT`. */

import type { MemberHooks } from "../../framework/index.ts";
import { formatKeyLine, getKeyFingerprint, type KeyLine } from "../shared/openssh/public-key.ts";
import { formatKeyOptions, parseDeclaredKeys, parseKeyEntries } from "./edit.ts";
import { getKeyFileId, type KeyFiles } from "./facts.ts";
import { getFileLines, listPerUserFiles } from "./other-files.ts";
import type { AuthorizedKey, AuthorizedKeySettings } from "./schema.ts";

const formatMemberName = (settings: AuthorizedKey, key: KeyLine): string =>
  `${getKeyFileId(settings)} ${getKeyFingerprint(key)}`;

/** Returns the member names of the keys that a step adds. */
export const listDeclaredMembers = (settings: AuthorizedKey): readonly string[] =>
  settings.state === "absent"
    ? []
    : parseDeclaredKeys(settings).map((key) => formatMemberName(settings, key));

export const keyMembers: MemberHooks<AuthorizedKeySettings, KeyFiles> = {
  declared: ({ settings }) => listDeclaredMembers(settings),
  existing({ facts, settings }) {
    // A key in another file counts as existing only if it has the same options, and therefore grants the same access.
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
  withDeclared: ({ facts, isDeclared, prior }) => ({ ...facts, isDeclared, stored: prior }),
};

/**
 * Returns the prior state without the keys that another step declares for the file at `path`, so that they are not
 * revoked there.
 */
export function withoutKeysDeclaredIn(
  path: string | undefined,
  { isDeclared }: KeyFiles,
  prior: AuthorizedKey,
): AuthorizedKey {
  if (path === undefined || isDeclared === undefined || prior.path !== null) return prior;
  const revoked = parseDeclaredKeys(prior).filter((key) => !isDeclared(`${path} ${getKeyFingerprint(key)}`));
  return { ...prior, key: revoked.map(formatKeyLine).join("\n") };
}
