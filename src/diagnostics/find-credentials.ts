/** @module Recognises credentials by their form, in a text of which Conn3x does not know the secret parts. */
import { globalSecretLength } from "../values/secrets/secret-registry.ts";
import { findRandomWords } from "./find-quotes.ts";
import type { TextSpan } from "./string-masker.ts";

/** Matches the login of a URL. The password is in the group. */
const urlPassword = /:\/\/[^\s:/@]*:([^\s/@]+)@/dg;

/** Matches an environment variable whose name ends like that of a credential. Its value is in the group, unless it is a path. */
const credentialVariable = /(?:PASS(?:WORD|WD|PHRASE)?|SECRET|TOKEN|_KEY)=["']?([^\s"'/($][^\s"']{7,})/dg;

/**
 * Returns the positions of the passwords in URLs and the credentials in environment variables. A service may log them
 * after a rotation, when the run no longer knows their values.
 */
export const findCredentials = (text: string): readonly TextSpan[] =>
  [urlPassword, credentialVariable].flatMap((pattern) =>
    Array.from(text.matchAll(pattern), ({ indices }) => indices![1]!),
  );

/** Returns the credentials in a secret document that a program may print without their names, such as its tokens. */
export function listCredentials(document: string): readonly string[] {
  const isToken = (word: string): boolean => !word.startsWith("/") && findRandomWords(word).length > 0;
  const tokens = document.split(/[\s=:"',;@&]+/).filter(isToken);
  const named = findCredentials(document).map((span) => document.slice(...span));
  return [...new Set([...named, ...tokens])].filter(({ length }) => length >= globalSecretLength.min);
}
