/** @module Tracks each key of an `authorized_key` step individually, as a member named `FILE FINGERPRINT`. */

import type { MemberHooks } from "../../framework/index.ts";
import { fingerprintOf, formatKeyLine, type KeyLine } from "../shared/openssh/public-key.ts";
import { keysIn, keysOf, optionsOf } from "./edit.ts";
import { type KeyFiles, keyFileName } from "./facts.ts";
import { linesIn, userFiles } from "./other-files.ts";
import type { AuthorizedKey, AuthorizedKeySettings } from "./schema.ts";

const memberName = (settings: AuthorizedKey, key: KeyLine): string =>
  `${keyFileName(settings)} ${fingerprintOf(key)}`;

/** Returns the member names of the keys that a step adds. */
export const declaredMembers = (settings: AuthorizedKey): readonly string[] =>
  settings.state === "absent" ? [] : keysOf(settings).map((key) => memberName(settings, key));

export const keyMembers: MemberHooks<AuthorizedKeySettings, KeyFiles> = {
  declared: ({ settings }) => declaredMembers(settings),
  existing({ facts, settings }) {
    // A key in another file counts as existing only if it has the same options, and therefore grants the same access.
    const elsewhere = keysIn(userFiles(facts).flatMap(linesIn)).filter((entry) =>
      keysOf(settings).some((wanted) => wanted.key === entry.key && optionsOf(wanted) === optionsOf(entry)),
    );
    return [...keysIn(facts.lines), ...elsewhere].map((key) => memberName(settings, key));
  },
  filter({ prior, keeps }) {
    const kept = keysOf(prior).filter((key) => keeps(memberName(prior, key)));
    return { key: kept.map(formatKeyLine).join("\n") };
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
  const revoked = keysOf(prior).filter((key) => !isDeclared(`${path} ${fingerprintOf(key)}`));
  return { ...prior, key: revoked.map(formatKeyLine).join("\n") };
}
