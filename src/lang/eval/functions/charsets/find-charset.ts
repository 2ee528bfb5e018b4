/** @module Finds a character encoding by its IANA name or alias. */
import type { Charset } from "./charset.ts";
import { charsetAliases, externalEngineCharsets } from "./charset-names.ts";
import { createLegacyCharset } from "./legacy-charset.ts";
import { unicodeCharsets } from "./unicode-charsets.ts";

const cache = new Map(Object.entries(unicodeCharsets));

/** Returns the encoding with the given name, or the reason why it is unavailable. Case and surrounding spaces are ignored. */
export function findCharset(encoding: string): Charset | { readonly error: string } {
  const wanted = encoding.trim().toLowerCase();
  const isListed = (names: string): boolean => wanted !== "" && names.split(" ").includes(wanted);
  const name = Object.keys(charsetAliases).find((key) => key === wanted || isListed(charsetAliases[key]!));
  if (name === undefined) {
    const reason = isListed(externalEngineCharsets)
      ? "is not supported by the embedded engine; use -engine=tofu or -engine=terraform"
      : "is not a supported IANA encoding name or alias";
    return { error: `${JSON.stringify(encoding)} ${reason}` };
  }
  // `iconv-lite` knows IBM00858 only as cp858.
  if (!cache.has(name)) cache.set(name, createLegacyCharset(name === "ibm00858" ? "cp858" : name));
  return cache.get(name)!;
}
