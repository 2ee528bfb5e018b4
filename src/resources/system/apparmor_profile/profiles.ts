/**
 * @module Parses the profiles that a policy file declares (apparmor.d(5)) and the list of profiles that the kernel has
 * loaded.
 */
import { splitNonEmptyLines } from "../../framework/index.ts";

export interface DeclaredApparmorProfile {
  readonly name: string;
  /** The mode that the profile's flags select: `complain`, `kill` or `unconfined`. The default is `enforce`. */
  readonly mode: string;
}

/**
 * Returns the top-level profiles that an AppArmor policy declares. Braces within a word, as in `/{usr/,}bin` or
 * `@{HOME}`, are not treated as blocks.
 */
export function parseDeclaredProfiles(policy: string): readonly DeclaredApparmorProfile[] {
  const profiles: DeclaredApparmorProfile[] = [];
  let depth = 0;
  let head = "";
  for (const line of policy.replace(/(^|\s)#.*/gm, "").split("\n")) {
    if (depth === 0 && /^\s*(?:profile\s|"?\/)/.test(line)) head = "";
    for (const word of line.match(/(?:"[^"]*"|\S)+/g) ?? []) {
      if (depth === 0 && /\{\}?$/.test(word))
        profiles.push(...parseProfileHeader(`${head} ${word.replace(/\{\}?$/, "")}`));
      if (depth === 0) head += ` ${word}`;
      const bare = word.replace(/\\.|"[^"]*"/g, "");
      depth += bare.split("{").length - bare.split("}").length;
    }
  }
  return profiles;
}

function parseProfileHeader(head: string): readonly DeclaredApparmorProfile[] {
  const [, quoted, bare] = /^\s*(?:profile\s+|(?="?\/))(?:"([^"]+)"|(\S+))/.exec(head) ?? [];
  const name = quoted ?? bare;
  // A name that contains a variable is skipped, because only apparmor_parser can expand it.
  if (name === undefined || name.includes("@{")) return [];
  return [{ name, mode: /\([^)]*\b(complain|kill|unconfined)\b/.exec(head)?.[1] ?? "enforce" }];
}

/** Parses the `NAME (MODE)` lines from securityfs into a map from profile name to mode. */
export const parseLoadedProfiles = (text: string): ReadonlyMap<string, string> =>
  new Map(
    splitNonEmptyLines(text).map((row) => [
      row.slice(0, row.lastIndexOf(" (")),
      row.slice(row.lastIndexOf(" (") + 2, -1),
    ]),
  );
