/**
 * @module Supports write-only attributes, such as passwords, in resource plug-ins. Their values are not stored in the
 * state, so the plug-in reports a fingerprint of the value on the host to detect drift.
 */
import { hash } from "node:crypto";
import { tryParseJson } from "../../values/json/json-text.ts";
import { isJsonObject } from "../../values/json/json-tree.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { writeOnlySettings } from "../../values/schema/attribute-flags.ts";
import { type BlockSchema, bool } from "../../values/schema/schema.ts";
import type { Attribute as WireAttribute } from "./resource.generated.ts";

export const intactName = (name: string): string => `${name}_intact`;

/**
 * Declares a computed boolean attribute `NAME_intact` for each write-only attribute, such as a password. Conn3x uses it
 * to report whether the host still has the value that was written.
 */
export const intactAttributes = (attributes: readonly WireAttribute[]): BlockSchema["attributes"] =>
  Object.fromEntries(
    attributes
      .filter(({ writeOnly }) => writeOnly)
      .map(({ name, observed }) => {
        const description = `Whether ${observed ? `the host still has the value of \`${name}\` that Conn3x wrote` : `\`${name}\` was written to the host`}. It is null if \`${name}\` is not set.`;
        return [intactName(name), bool({ computed: true, observed, follows: [name], description })];
      }),
  );

export function fingerprint(factsJson: string, name: string): string | undefined {
  const facts = tryParseJson(factsJson);
  const found = isJsonObject(facts) ? facts[name] : undefined;
  return typeof found === "string" ? found : undefined;
}

/**
 * Detects drift in write-only attributes. Returns `NAME_intact: false` for each one whose value on the host is missing
 * or differs from the configuration.
 */
export function findMissingSecrets(schema: BlockSchema, factsJson: string, want: PlainObject): PlainObject {
  const missing = writeOnlySettings(schema).filter(({ name, intact }) => {
    const value = want[name];
    if (typeof value !== "string" || !schema.attributes[intact]!.observed) return false;
    const found = fingerprint(factsJson, name);
    if (found === undefined) return true;
    return /^[0-9a-f]{64}$/.test(found) && found !== hash("sha256", value);
  });
  return Object.fromEntries(missing.map(({ intact }) => [intact, false]));
}
