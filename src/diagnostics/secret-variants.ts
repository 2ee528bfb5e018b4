/** @module Lists the spellings that a secret can have after a program has normalised or parsed it. */
import { isIPv6 } from "node:net";
import { canonicalIPv6 } from "../platform/network/ip-address.ts";
import { globalSecretLength, isPublicAddress } from "../values/secrets/secret-registry.ts";

/**
 * Secrets longer than this many characters are not expanded into variants such as lower case. Such secrets are file
 * contents, which programs do not reformat.
 */
const maxLength = 4096;

/**
 * Returns the secret and its variants for masking in messages and logs: with normalised whitespace, in lower case (as `ssh`
 * prints host names), in upper case, as a canonical IPv6 address, the host name and credentials of a URL, and the
 * credentials in a document. Public addresses are omitted.
 */
export function secretVariants(secret: string): readonly string[] {
  if (secret.length > maxLength) return [secret, ...documentParts(secret)];
  if (isPublicAddress(secret)) return [];
  const spellings = [
    secret,
    secret.trim(),
    secret.trim().replace(/\s+/g, " "),
    ...urlParts(secret),
    ...documentParts(secret),
  ];
  const address = isIPv6(secret) ? [canonicalIPv6(secret)] : [];
  return [
    ...new Set([...spellings.flatMap((one) => [one, one.toLowerCase(), one.toUpperCase()]), ...address]),
  ];
}

function urlParts(text: string): readonly string[] {
  if (!/^[a-z][\w+.-]*:\/\/\S+$/i.test(text) || !URL.canParse(text)) return [];
  const { hostname, username, password, searchParams } = new URL(text);
  return [...(isPublicAddress(hostname) ? [] : [hostname]), username, password, ...searchParams.values()];
}

/** Matches an entry of a `.env`, INI, YAML or JSON document whose name ends like that of a credential. */
const credentialEntry =
  /(?:pass(?:word|wd|phrase)?|pwd?|secret|token|key)["']?[ \t]*[=:][ \t]*(?:"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)'|(\S+))/gi;

/**
 * Returns the credentials in a document that is sensitive as a whole. Its other values and its paths are left out, because
 * masking a word such as `production` would garble every message.
 */
const documentParts = (text: string): readonly string[] =>
  [...text.matchAll(credentialEntry)]
    .map(
      ([, double, single, bare]) =>
        double?.replaceAll("\\n", "\n").replace(/\\(.)/g, "$1") ?? single ?? bare!,
    )
    .filter((value) => value.length >= globalSecretLength.min && !value.startsWith("/"));
