/** @module Recognises private keys, which must never be part of a bundle. */

/**
 * The start of a key in each format. A PEM header counts only if key data follows it, so that documentation and
 * programs can mention the header. The line breaks may be escaped, as in a JSON or HCL string.
 */
const keyPatterns = [
  /BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY ?-{4,5}(?:\s|\\[rn]){0,200}(?:[A-Za-z0-9+/]{32}|Proc-Type:|Comment:)/,
  /PuTTY-User-Key-File-\d: (?:ssh|ecdsa)-/,
  /AGE-(?:SECRET-KEY-(?:PQ-)?|PLUGIN-[A-Z0-9-]{1,40}-)1[A-Z0-9]{30}/,
];

/** Checks whether a text contains a private key in the format of OpenSSH, PEM, PuTTY or age. */
export const containsPrivateKey = (text: string): boolean =>
  keyPatterns.some((pattern) => pattern.test(text));
