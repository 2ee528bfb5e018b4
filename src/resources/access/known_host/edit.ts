/**
 * @module Edits the entries of one name in a `known_hosts` file (sshd(8)). Keys are `TYPE BASE64`, after the marker of an
 * authority where they are one's.
 */
import { randomBytes } from "node:crypto";
import { hashHostName, isHashOf, newLine, subtractStrings, type TextLine } from "../../framework/index.ts";
import { formatKeyLine, type KeyLine, parseKeyLine, parseKeyLines } from "../shared/openssh/public-key.ts";
import { withLines } from "../shared/openssh/ssh-file.ts";

const authority = "@cert-authority";

const markedKey = ({ before, key }: KeyLine): string =>
  before[0] === authority ? `${authority} ${key}` : key;

export const wantedKeys = (text: string | undefined): readonly string[] => parseKeyLines(text).map(markedKey);

/** The entry on a line if it lists the name itself, with its other names. A pattern that only covers the name is another entry. */
function entryOf({ text }: TextLine, name: string) {
  const entry = parseKeyLine(text);
  if (entry === undefined || entry.before[0] === "@revoked") return undefined;
  const names = entry.before.at(-1)?.split(",") ?? [];
  const others = names.filter((one) => one.toLowerCase() !== name && !isHashOf(one, name));
  return others.length === names.length ? undefined : { ...entry, others };
}

/** @param name in lower case */
export const knownKeys = (lines: readonly TextLine[], name: string): readonly string[] =>
  lines.flatMap((line) => entryOf(line, name) ?? []).map(markedKey);

/** The lines with exactly these keys for the name, which is in lower case. */
export function withKeys(
  lines: readonly TextLine[],
  name: string,
  keys: readonly string[],
  hashes: boolean,
): readonly TextLine[] {
  const kept = lines.flatMap((line) => {
    const entry = entryOf(line, name);
    if (entry === undefined || keys.includes(markedKey(entry))) return [line];
    if (entry.others.length === 0) return [];
    return [
      newLine(formatKeyLine({ ...entry, before: entry.before.with(-1, entry.others.join(",")) }), lines),
    ];
  });
  const added = subtractStrings(keys, knownKeys(kept, name)).map((key) =>
    key
      .split(" ")
      .toSpliced(-2, 0, hashes ? hashHostName(name, randomBytes(20)) : name)
      .join(" "),
  );
  return withLines(kept, added);
}
