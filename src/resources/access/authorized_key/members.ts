/**
 * @module The keys of a step as members that are tracked one by one. A member's name is `FILE FINGERPRINT`.
 */

import type { MemberHooks } from "../../framework/index.ts";
import { fingerprintOf, formatKeyLine, type KeyLine } from "../shared/openssh/public-key.ts";
import { keysIn, keysOf, optionsOf } from "./edit.ts";
import { type KeyFiles, keyFileName } from "./facts.ts";
import { linesIn, userFiles } from "./other-files.ts";
import type { AuthorizedKey, AuthorizedKeySettings } from "./schema.ts";

const memberName = (settings: AuthorizedKey, key: KeyLine): string =>
  `${keyFileName(settings)} ${fingerprintOf(key)}`;

/** Returns the names of the keys that the step adds. */
export const declaredMembers = (settings: AuthorizedKey): readonly string[] =>
  settings.state === "absent" ? [] : keysOf(settings).map((key) => memberName(settings, key));

export const keyMembers: MemberHooks<AuthorizedKeySettings, KeyFiles> = {
  declared: ({ settings }) => declaredMembers(settings),
  existing({ facts, settings }) {
    // A line in another file counts only if it already gave the same access.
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

/** Returns the stored object without the keys that another step declares for a file by its `path`. They must stay in that file. */
export function withoutKeysDeclaredIn(
  path: string | undefined,
  { isDeclared }: KeyFiles,
  prior: AuthorizedKey,
): AuthorizedKey {
  if (path === undefined || isDeclared === undefined || prior.path !== null) return prior;
  const revoked = keysOf(prior).filter((key) => !isDeclared(`${path} ${fingerprintOf(key)}`));
  return { ...prior, key: revoked.map(formatKeyLine).join("\n") };
}
