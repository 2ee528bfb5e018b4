/** @module Determines which settings of a request are secret as a whole, for masking the output of its programs. */
import type { OutputSecrets } from "../../diagnostics/program-output.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import {
  collectStrings,
  findRegisteredSecrets,
  findShortSecrets,
  isOpaqueText,
  isUnusedWord,
} from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";

/**
 * Divides the strings of a request into secret and public ones. An ordinary setting that embeds a known secret, such as
 * the result of a template, is sensitive only because of that secret. Any part of another sensitive setting may be secret.
 *
 * @param sensitive all sensitive strings of the objects
 * @param declared those in settings that are always secret, which may contain literal passwords
 */
export function getOutputSecrets(
  objects: readonly Value[],
  sensitive: readonly string[],
  declared: readonly string[],
): OutputSecrets {
  // Logins are never passed to a program.
  const logins = new Set(objects.flatMap((one) => getPath(one, at("ssh")) ?? []).flatMap(collectStrings));
  const texts = [...new Set(sensitive).difference(logins)].flatMap((text) => {
    const embedded = findRegisteredSecrets([text]).filter((secret) => !isUnusedWord(secret));
    const isDivisible = embedded.length > 0 && !declared.includes(text) && !isOpaqueText(text);
    return [...(isDivisible ? embedded : [text]), ...findShortSecrets(text)];
  });
  const others = new Set(objects.flatMap(collectStrings)).difference(new Set(sensitive));
  return { texts: [...new Set(texts)], publicText: [...others].join(" ") };
}
