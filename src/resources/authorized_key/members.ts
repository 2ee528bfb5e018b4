/**
 * @module The keys of a step as members that are tracked one by one. A member's name is `FILE FINGERPRINT`.
 */

import type { Members } from "../../schema/members.ts";
import type { PlainObject } from "../../values/plain.ts";
import { wantsAbsent } from "../accounts/settings.ts";
import { fingerprintOf, formatKeyLine, type KeyLine } from "../openssh/public-key.ts";
import { keysIn, keysOf, optionsOf } from "./edit.ts";
import { type KeyFiles, locate } from "./facts.ts";
import { linesIn, userFiles } from "./other-files.ts";

const memberName = (object: PlainObject, key: KeyLine): string => `${locate(object)} ${fingerprintOf(key)}`;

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
};
