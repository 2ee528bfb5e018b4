/**
 * @module The keys of a step as members that are tracked one by one. A member's name is `FILE FINGERPRINT`.
 */

import type { PlainObject } from "../../../values/plain.ts";
import type { Members } from "../../../values/schema/members.ts";
import { wantsAbsent } from "../../framework/accounts/settings.ts";
import { fingerprintOf, formatKeyLine, type KeyLine } from "../shared/openssh/public-key.ts";
import { keysIn, keysOf, optionsOf } from "./edit.ts";
import { type KeyFiles, keyFileName } from "./facts.ts";
import { linesIn, userFiles } from "./other-files.ts";

const memberName = (object: PlainObject, key: KeyLine): string =>
  `${keyFileName(object)} ${fingerprintOf(key)}`;

export const keyMembers: Members<KeyFiles> = {
  declared: (object) => (wantsAbsent(object) ? [] : keysOf(object).map((key) => memberName(object, key))),
  existing(facts, object) {
    // A line in another file counts only if it already gave the same access.
    const elsewhere = keysIn(userFiles(facts).flatMap(linesIn)).filter((entry) =>
      keysOf(object).some((wanted) => wanted.key === entry.key && optionsOf(wanted) === optionsOf(entry)),
    );
    return [...keysIn(facts.lines), ...elsewhere].map((key) => memberName(object, key));
  },
  filter(object, keeps) {
    const kept = keysOf(object).filter((key) => keeps(memberName(object, key)));
    return { ...object, key: kept.map(formatKeyLine).join("\n") };
  },
  withDeclared: (facts, isDeclared, stored) => ({ ...facts, isDeclared, stored }),
};

/** Returns the stored object without the keys that another step declares for a file by its `path`. They must stay in that file. */
export function withoutKeysDeclaredIn(
  path: string | undefined,
  { isDeclared }: KeyFiles,
  prior: PlainObject,
): PlainObject {
  if (path === undefined || isDeclared === undefined || prior.path !== null) return prior;
  const revoked = keysOf(prior).filter((key) => !isDeclared(`${path} ${fingerprintOf(key)}`));
  return { ...prior, key: revoked.map(formatKeyLine).join("\n") };
}
