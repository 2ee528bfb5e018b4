/**
 * @module Public keys on lines of text, as `authorized_keys`, `known_hosts` and `.pub` files have them (sshd(8)).
 */
import { fingerprint } from "../../../framework/index.ts";
import { canonicalKey } from "./canonical-key.ts";

export interface KeyLine {
  /** The fields before the key: options; or a marker and host names. */
  readonly before: readonly string[];
  /** `TYPE BASE64`, in the spelling of ssh-keygen(1). */
  readonly key: string;
  readonly comment: string;
}

/** Fields end at white space outside of double quotes; in those `\"` is a quote. sshd accepts `\f` and `\v` inside a key. */
const field = /(?:"(?:\\"|[^"])*"?|[^\s"]|[\f\v])+/g;

/** @returns undefined for comments, and for lines without a whole key in their first fields */
export function parseKeyLine(wholeLine: string): KeyLine | undefined {
  // sshd reads a line up to its first NUL.
  const line = wholeLine.split("\0", 1)[0]!;
  if (isBlank(line)) return undefined;
  const before: string[] = [];
  for (const { 0: text, index } of line.matchAll(field)) {
    const type = before.at(-1);
    const key = type === undefined ? undefined : canonicalKey(type, text);
    if (key !== undefined)
      return { before: before.slice(0, -1), key, comment: line.slice(index + text.length).trim() };
    if (before.push(text) > 3) break;
  }
  return undefined;
}

export const isBlank = (line: string): boolean => /^\s*(#|$)/.test(line);

export const parseKeyLines = (text: string | undefined): readonly KeyLine[] =>
  (text ?? "").split("\n").flatMap((line) => parseKeyLine(line) ?? []);

export const formatKeyLine = ({ before, key, comment }: KeyLine): string =>
  [...before, key, comment].join(" ").trimEnd();

export const fingerprintOf = ({ key }: Pick<KeyLine, "key">): string =>
  fingerprint(Buffer.from(key.split(" ")[1]!, "base64"));

/**
 * Whether one line has a character that some programs treat as the end of a line or field. For example, Dropbear starts a new key
 * after a carriage return. Tabs are allowed.
 */
export const hasControlCharacter = (line: string): boolean => /(?!\t)[\p{Cc}\p{Zl}\p{Zp}]/u.test(line);

/** For a setting with public keys. It quotes nothing: the text may be a private key. */
export function badKeys(text: string): string | undefined {
  if (text.includes("PRIVATE KEY")) return "is a private key. Use the public key from the matching .pub file";
  const control = text.split(/\r?\n|\r$/).findIndex(hasControlCharacter);
  if (control >= 0)
    return `must not contain control characters, but line ${control + 1} has one. Separate keys with newlines`;
  const wrong = text.split("\n").findIndex((line) => !isBlank(line) && parseKeyLine(line) === undefined);
  if (wrong >= 0)
    return `must have a complete public key such as "ssh-ed25519 AAAA…" on each line, but line ${wrong + 1} does not. To read a key from a file, use file("….pub")`;
  return parseKeyLines(text).length === 0 ? "must contain at least one public key" : undefined;
}
