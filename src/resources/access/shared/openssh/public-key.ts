/** @module Parses and validates the public key lines of `authorized_keys`, `known_hosts` and `.pub` files (sshd(8)). */
import { fingerprint, maxStringKeyLength, memoize, memoizeByString } from "../../../framework/index.ts";
import { normalisePublicKey } from "./canonical-key.ts";

export interface SshPublicKeyLine {
  /**
   * The fields that precede the key: the options in `authorized_keys`, or the marker and host names in `known_hosts`.
   */
  readonly before: readonly string[];
  /** The key as `TYPE BASE64`, normalised to the form that ssh-keygen(1) writes. */
  readonly key: string;
  readonly comment: string;
}

/**
 * Matches one field of a key line. A field ends at white space outside double quotes, and `\"` is an escaped quote.
 * `\f` and `\v` do not end a field, because sshd accepts them inside a key. A byte order mark counts as a field, because
 * OpenSSH does not skip it, and the line must therefore differ from a declared one.
 */
const fieldPattern = /^\ufeff|(?:"(?:\\"|[^"])*"?|[^\s"]|[\f\v])+/g;

/**
 * Parses a line from an `authorized_keys`, `known_hosts` or `.pub` file. Returns undefined if the line is a comment or
 * does not contain a valid public key.
 */
export const parseKeyLine = (line: string): SshPublicKeyLine | undefined =>
  line.length > maxStringKeyLength ? parseNewLine(line) : parseRepeatedLine(line).entry;

/** Each step of a loop reads all lines of their common file several times. */
const parseRepeatedLine = memoizeByString(4096, (line) => ({ entry: parseNewLine(line) }));

function parseNewLine(wholeLine: string): SshPublicKeyLine | undefined {
  // sshd ignores everything after the first NUL character in a line.
  const line = wholeLine.split("\0", 1)[0]!;
  if (isBlankOrComment(line)) return undefined;
  const before: string[] = [];
  for (const { 0: text, index } of line.matchAll(fieldPattern)) {
    const type = before.at(-1);
    const key = type === undefined ? undefined : normalisePublicKey(type, text);
    if (key !== undefined)
      return { before: before.slice(0, -1), key, comment: line.slice(index + text.length).trim() };
    if (before.push(text) > 3) break;
  }
  // sshd also skips carriage returns inside a key.
  return line.includes("\r") ? parseKeyLine(line.replaceAll("\r", "")) : undefined;
}

export const isBlankOrComment = (line: string): boolean => /^\s*(#|$)/.test(line);

export const parseKeyLines = (text: string | undefined): readonly SshPublicKeyLine[] =>
  (text ?? "").split("\n").flatMap((line) => parseKeyLine(line.trim()) ?? []);

export const formatKeyLine = ({ before, key, comment }: SshPublicKeyLine): string =>
  [...before, key, comment].join(" ").trimEnd();

export const getKeyFingerprint = memoize(({ key }: Pick<SshPublicKeyLine, "key">): string =>
  fingerprint(Buffer.from(key.split(" ")[1]!, "base64")),
);

/**
 * Checks whether a line contains a character that some programs treat as the end of a line or field. For example,
 * Dropbear starts a new key after a carriage return. Tabs are allowed.
 */
export const hasControlCharacter = (line: string): boolean => /(?!\t)[\p{Cc}\p{Zl}\p{Zp}]/u.test(line);

/**
 * Validates a setting that contains public keys, and returns the problem, if any. The message never quotes the value,
 * because it may be a private key.
 */
export function validatePublicKeys(text: string): string | undefined {
  if (text.includes("PRIVATE KEY")) return "is a private key. Use the public key from the matching .pub file";
  const control = text.split(/\r?\n|\r$/).findIndex(hasControlCharacter);
  if (control >= 0)
    return `must not contain control characters, but line ${control + 1} has one. Separate keys with newlines`;
  const wrong = text
    .split("\n")
    .findIndex((line) => !isBlankOrComment(line) && parseKeyLine(line) === undefined);
  if (wrong >= 0)
    return `must have a complete public key such as "ssh-ed25519 AAAA…" on each line, but line ${wrong + 1} does not. To read a key from a file, use file("….pub")`;
  return parseKeyLines(text).length === 0 ? "must contain at least one public key" : undefined;
}
