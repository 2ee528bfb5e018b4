/** @module Recognises private keys in the formats of PEM, OpenSSH, PGP, PuTTY and age. */

/**
 * A PEM header counts only if key data follows it, so that documentation and programs can mention the header. The line
 * breaks may be escaped, as in a JSON or HCL string.
 */
const formats = [
  /BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY(?: BLOCK)? ?-{4,5}(?:\s|\\[rn]){0,200}(?:[A-Za-z0-9+/]{20}|(?:Proc-Type|Comment|Version):)[A-Za-z0-9+/=\s]{0,20000}/,
  /PuTTY-User-Key-File-\d: (?:ssh|ecdsa)-/,
  /AGE-(?:SECRET-KEY-(?:PQ-)?|PLUGIN-[A-Z0-9-]{1,40}-)1[A-Z0-9]{30,200}/,
];

/** Matches a private key from its start. */
export const privateKeyPattern = new RegExp(formats.map(({ source }) => source).join("|"));

/** Checks whether a text or the content of a file contains a private key. */
export const containsPrivateKey = (content: string | Buffer): boolean =>
  privateKeyPattern.test(typeof content === "string" ? content : content.toString("latin1"));
