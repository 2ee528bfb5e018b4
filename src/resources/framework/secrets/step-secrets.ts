/** @module Finds the secrets among the settings of a step, whatever its kind. */

import { memoize } from "../../../values/memoize.ts";
import type { ResourceAttributesAndBlocks } from "../../../values/nested-values.ts";
import type { Plain, PlainObject } from "../../../values/plain-data.ts";
import { isPlainObject } from "../../../values/plain-data.ts";
import { containsPrivateKey } from "../../../values/secrets/private-keys.ts";
import { createIsSensitive, createIsSet } from "../hook-requests.ts";
import type { StepKind } from "../kind.ts";

/** A setting that holds a secret. */
export interface StepSecret {
  readonly setting: string;
  /** Whether the setting is write-only, or the engine reports its value as sensitive. */
  readonly declared?: "write-only" | "sensitive" | undefined;
  readonly hasPrivateKey: boolean;
}

/** Returns the write-only settings of a step, and those with a sensitive value or a private key. */
export function listSecrets(kind: StepKind, object: PlainObject): readonly StepSecret[] {
  if (object.state === "absent") return [];
  const isSensitive = createIsSensitive(object);
  return listInputSettings(kind)
    .filter(createIsSet(object))
    .flatMap((setting): StepSecret | [] => {
      const hasPrivateKey = holdsPrivateKey(setting, object[setting]!);
      if (kind.settings[setting]!.writeOnly) return { setting, declared: "write-only", hasPrivateKey };
      if (isSensitive(setting)) return { setting, declared: "sensitive", hasPrivateKey };
      return hasPrivateKey ? { setting, hasPrivateKey } : [];
    });
}

/** Checks whether a step removes its object, so that the content of its settings is not delivered. */
export const declaresAbsence = (fields: ResourceAttributesAndBlocks): boolean =>
  fields.get("state")?.data === "absent";

/** Returns the names of the settings that a configuration can set, apart from those that all kinds share. */
export const listInputSettings = memoize(({ settings }: StepKind): readonly string[] =>
  Object.keys(settings).filter((name) => settings[name]!.required || settings[name]!.optional),
);

/** Checks whether the value of a setting contains a private key. */
export const holdsPrivateKey = (setting: string, value: Plain): boolean =>
  listStrings(value).some((text) => containsPrivateKey(decodeSetting(setting, text)));

/** Returns the content that a string in a setting stands for. */
export const decodeSetting = (setting: string, text: string): string | Buffer =>
  setting.endsWith("_base64") ? Buffer.from(text, "base64") : text;

/**
 * Returns a test of whether a file contains the value of a setting. A kind may quote, escape or indent the value, so
 * the test searches for its longest word, which all of these leave intact.
 */
export function createContentTest(value: Plain): (content: Buffer) => boolean {
  const strings = listStrings(value).filter((text) => text !== "");
  const words = strings.flatMap((text) => text.match(/[A-Za-z0-9]+/g) ?? []);
  if (words.length === 0) return () => strings.length > 0;
  const longest = words.reduce((best, word) => (word.length > best.length ? word : best));
  return (content) => content.includes(longest) || content.includes(longest.toLowerCase());
}

function listStrings(value: Plain): readonly string[] {
  if (typeof value === "string" || typeof value === "number") return [String(value)];
  if (Array.isArray(value)) return value.flatMap(listStrings);
  return isPlainObject(value) ? Object.entries(value).flatMap(listStrings) : [];
}
