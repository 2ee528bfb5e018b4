/** @module Declares the claims of `authorized_key`, so that steps with overlapping lists of keys are compared. */
import {
  type Claim,
  hasUnknown,
  joinLines,
  type PathClaim,
  type Planned,
  type RealNames,
  splitLines,
} from "../../framework/index.ts";
import { formatKeyLine, getKeyFingerprint } from "../shared/openssh/public-key.ts";
import { claimSshFileEntry } from "../shared/openssh/ssh-file.ts";
import { editKeys, parseDeclaredKeys } from "./edit.ts";
import { getKeyFileId, locateKeyFile } from "./facts.ts";
import { formatMemberName } from "./key-tracking.ts";
import type { AuthorizedKeySettings } from "./schema.ts";

const isKnown = ({ options, state, exclusive }: Planned<AuthorizedKeySettings>): boolean =>
  !hasUnknown([options, state, exclusive]);

/** Returns a claim for each key. The value consists of all lines for that key, because a step removes any other line. */
export function claimKeys(settings: Planned<AuthorizedKeySettings>): readonly Claim[] {
  if (!isKnown(settings)) return [];
  const file = [`file:${getKeyFileId(settings)}`];
  const keys = parseDeclaredKeys(settings);
  const formatLines = (key: string) =>
    keys
      .filter((one) => one.key === key)
      .map(formatKeyLine)
      .sort()
      .join("\n");
  return [
    ...(settings.exclusive === true
      ? [{ key: file, scope: "exclusive", setting: "exclusive" } as const]
      : []),
    ...keys.map((entry) => ({
      key: [...file, `key:${getKeyFingerprint(entry)}`],
      value: settings.state === "absent" ? null : formatLines(entry.key),
      setting: "key",
    })),
  ];
}

/** Returns the step's edit of its key file, for the comparison with steps that write or edit that file. */
export function claimKeyFile(
  settings: Planned<AuthorizedKeySettings>,
  realNames: RealNames | undefined,
): readonly PathClaim[] {
  if (!isKnown(settings)) return [];
  const listItems = () =>
    (settings.state === "absent" ? [] : parseDeclaredKeys(settings)).map((key) => ({
      item: formatMemberName(settings, key),
      edit: (content: Buffer) => joinLines(editKeys(splitLines(content), { key: formatKeyLine(key) })),
    }));
  const entry = claimSshFileEntry(locateKeyFile(settings), realNames, "key", (lines) =>
    editKeys(lines, settings),
  );
  return [{ ...entry, listItems }];
}
