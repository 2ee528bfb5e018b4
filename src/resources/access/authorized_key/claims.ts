/** @module Declares the claims of `authorized_key`, so that steps with overlapping lists of keys are compared. */
import {
  type Claim,
  type ClaimsRequest,
  hasUnknown,
  needAccounts,
  requireAccounts,
} from "../../framework/index.ts";
import { formatKeyLine, getKeyFingerprint } from "../shared/openssh/public-key.ts";
import { claimSshFileEntries, type SshFileEntry } from "../shared/openssh/ssh-file.ts";
import { editKeys, parseDeclaredKeys } from "./edit.ts";
import { getKeyFileId, locateKeyFile } from "./facts.ts";
import type { AuthorizedKeySettings } from "./schema.ts";

/**
 * Returns two claims for each key. One names the file as the settings do, so that steps of this kind match even if the home
 * directory is unknown. The other is an edit, for the comparison with the steps that write or edit that file.
 */
export function claimKeys({ settings, realNames }: ClaimsRequest<AuthorizedKeySettings>): readonly Claim[] {
  const accounts = needAccounts(requireAccounts(settings, "user", "user"));
  const { key, options, state, exclusive } = settings;
  if (hasUnknown([key, options, state, exclusive])) return accounts;
  const [file, isAbsent] = [[`key file:${getKeyFileId(settings)}`], state === "absent"];
  const declared = parseDeclaredKeys(settings);
  // The value consists of all lines for a key, because a step removes any other line.
  const keys = declared.map((entry) => ({
    part: `key:${getKeyFingerprint(entry)}`,
    value: declared
      .filter((one) => one.key === entry.key)
      .map(formatKeyLine)
      .sort()
      .join("\n"),
  }));
  const added = (isAbsent ? [] : keys).map(
    ({ part, value }): SshFileEntry => ({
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
    ...(exclusive === true
      ? [{ key: file, role: "sets", scope: "exclusive", setting: "exclusive" } as const]
      : []),
    ...keys.map(
      ({ part, value }): Claim => ({
        key: [...file, part],
        role: isAbsent ? "forbids" : "sets",
        value,
        setting: "key",
      }),
    ),
    ...claimSshFileEntries(
      locateKeyFile(settings),
      realNames,
      isAbsent || exclusive === true ? [...added, revoked] : added,
    ),
  ];
}
