/**
 * @module Edits the entries for one host name in a `known_hosts` file (sshd(8)). Keys are represented as `TYPE BASE64`,
 * with the prefix `@cert-authority` for the key of a certificate authority.
 */
import { randomBytes } from "node:crypto";
import { hashHostName, isHashOf, newLine, subtractStrings, type TextLine } from "../../framework/index.ts";
import {
  formatKeyLine,
  parseKeyLine,
  parseKeyLines,
  type SshPublicKeyLine,
} from "../shared/openssh/public-key.ts";
import { insertLines } from "../shared/openssh/ssh-file.ts";

const authorityMarker = "@cert-authority";

const formatMarkedKey = ({ before, key }: SshPublicKeyLine): string =>
  before[0] === authorityMarker ? `${authorityMarker} ${key}` : key;

export const parseHostKeys = (text: string | undefined): readonly string[] =>
  parseKeyLines(text).map(formatMarkedKey);

/**
 * Parses a `known_hosts` line if it lists the given host name, either in plain text or hashed. The result includes the
 * other host names on the line. Returns undefined for any other line, even if a wildcard matches the host.
 */
function parseHostEntry({ text }: TextLine, name: string) {
  const entry = parseKeyLine(text);
  if (entry === undefined || entry.before[0] === "@revoked") return undefined;
  const names = entry.before.at(-1)?.split(",") ?? [];
  const others = names.filter((one) => one.toLowerCase() !== name && !isHashOf(one, name));
  return others.length === names.length ? undefined : { ...entry, others };
}

/** Returns the keys that a `known_hosts` file lists for a host name, which must be in lower case. */
export const findHostKeys = (lines: readonly TextLine[], name: string): readonly string[] =>
  lines.flatMap((line) => parseHostEntry(line, name) ?? []).map(formatMarkedKey);

/**
 * Returns the lines of a `known_hosts` file, updated so that the host has exactly the given keys. The host name must be
 * lowercase.
 */
export function setHostKeys(
  lines: readonly TextLine[],
  name: string,
  keys: readonly string[],
  hashes: boolean,
): readonly TextLine[] {
  const remainingLines = lines.flatMap((line) => {
    const entry = parseHostEntry(line, name);
    if (entry === undefined || keys.includes(formatMarkedKey(entry))) return [line];
    if (entry.others.length === 0) return [];
    return [
      newLine(formatKeyLine({ ...entry, before: entry.before.with(-1, entry.others.join(",")) }), lines),
    ];
  });
  const added = subtractStrings(keys, findHostKeys(remainingLines, name)).map((key) =>
    key
      .split(" ")
      .toSpliced(-2, 0, hashes ? hashHostName(name, randomBytes(20)) : name)
      .join(" "),
  );
  return insertLines(remainingLines, added);
}
