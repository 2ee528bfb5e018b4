/** @module Declares the claims of `authorized_key`, so that steps with overlapping lists of keys are compared. */

import {
  type Claim,
  type ClaimsRequest,
  claimParts,
  hasUnknown,
  needUserAndHome,
  pathKey,
} from "../../framework/index.ts";
import { formatKeyLine, getKeyFingerprint } from "../shared/openssh/public-key.ts";
import { claimSshFileEntries, expandHome, type SshFileEntry } from "../shared/openssh/ssh-file.ts";
import { listPerUserFiles } from "./additional-key-files.ts";
import { editKeys, parseDeclaredKeys } from "./edit.ts";
import type { UserAuthorizedKeysFiles } from "./facts.ts";
import { locateKeyFile } from "./facts.ts";
import { getKeyFileKey, listAuthorizedKeys } from "./key-tracking.ts";
import type { AuthorizedKeySettings } from "./schema.ts";

/**
 * Returns two claims for each key. One names the file as the settings do, so that steps of this kind match even if the home
 * directory is unknown. The other is an edit, for the comparison with the steps that write or edit that file.
 */
export function claimKeys({
  settings,
  realNames,
  facts,
}: ClaimsRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>): readonly Claim[] {
  const accounts = needUserAndHome(settings);
  const { key, options, state, exclusive } = settings;
  if (hasUnknown([key, options, state, exclusive])) return accounts;
  const [file, isAbsent] = [getKeyFileKey(settings), state === "absent"];
  const declared = parseDeclaredKeys(settings);
  const authorized = facts && !isAbsent ? listAuthorizedKeys(facts, settings) : undefined;
  const location = locateKeyFile(settings);
  const paths = [
    expandHome(realNames?.[location] ?? location),
    ...(facts ? listPerUserFiles(facts) : []).map(({ path }) => path),
  ];
  // The value consists of all lines for a key, because a step removes any other line.
  const keys = declared.map((entry) => ({
    part: `key:${getKeyFingerprint(entry)}`,
    exists: authorized?.includes(entry.key),
    value: declared
      .filter((one) => one.key === entry.key)
      .map(formatKeyLine)
      .sort()
      .join("\n"),
  }));
  const added = (isAbsent ? [] : keys).map(
    ({ part, value, exists }): SshFileEntry => ({
      exists,
      part,
      isAbsent,
      setting: "key",
      edit: (lines) => editKeys(lines, { key: value }),
    }),
  );
  const revoked: SshFileEntry = {
    part: "revoked keys:",
    isAbsent: true,
    setting: "key",
    edit: (lines) => editKeys(lines, settings),
  };
  return [
    ...accounts,
    ...[file, ...(isAbsent ? [] : paths.map(pathKey))].map((whole) => claimParts(whole, "key")),
    ...(exclusive === true
      ? [{ key: file, role: "sets", scope: "exclusive", setting: "exclusive" } as const]
      : []),
    ...keys.map(
      ({ part, value, exists }): Claim => ({
        key: [...file, part],
        exists,
        role: isAbsent ? "forbids" : "sets",
        value,
        setting: "key",
      }),
    ),
    ...claimSshFileEntries(
      location,
      { realNames, facts },
      isAbsent || exclusive === true ? [...added, revoked] : added,
    ),
  ];
}
