/**
 * @module The profiles that a policy file declares (apparmor.d(5)), and those that the kernel has loaded.
 */
import { splitNonEmptyLines } from "../../framework/index.ts";

export interface Profile {
  readonly name: string;
  /** The mode that its flags ask for: `complain`, `kill`, `unconfined`; otherwise `enforce`. */
  readonly mode: string;
}

/** Top-level profiles only. A brace opens a block where it stands alone; inside a word it is a pattern or a variable. */
export function parseDeclaredProfiles(policy: string): readonly Profile[] {
  const profiles: Profile[] = [];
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

function parseProfileHeader(head: string): readonly Profile[] {
  const [, quoted, bare] = /^\s*(?:profile\s+|(?="?\/))(?:"([^"]+)"|(\S+))/.exec(head) ?? [];
  const name = quoted ?? bare;
  // A name with a variable is known to the parser only.
  if (name === undefined || name.includes("@{")) return [];
  return [{ name, mode: /\([^)]*\b(complain|kill|unconfined)\b/.exec(head)?.[1] ?? "enforce" }];
}

/** Modes by name, from the lines `NAME (MODE)` of securityfs. */
export const parseLoadedProfiles = (text: string): ReadonlyMap<string, string> =>
  new Map(
    splitNonEmptyLines(text).map((row) => [
      row.slice(0, row.lastIndexOf(" (")),
      row.slice(row.lastIndexOf(" (") + 2, -1),
    ]),
  );
