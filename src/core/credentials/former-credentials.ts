/**
 * @module Remembers the credentials that a state from an earlier version holds in clear text.
 *
 * Upgrading an object must remove these values, but the upgrade cannot write their hashes to the private data. The
 * refresh that follows in the same process does that.
 */

import { getFields } from "../../revision/proposed-new-state.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { asObject } from "../../values/json/json-tree.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { isNull, type Value } from "../../values/value.ts";

export class FormerCredentials {
  readonly #values = new Map<string, Value>();

  /**
   * Records the clear-text credentials of a stored object.
   *
   * @param text the object as JSON, as it is in the state
   * @param upgraded the same object after the upgrade
   * @returns the strings in the credentials, which must be masked
   */
  record(schema: ResourceSchema, text: string, upgraded: Value): readonly string[] {
    return credentialSettings(schema).flatMap(({ name, flag }) => {
      if (isNull(getFields(upgraded)!.get(flag)!)) return [];
      const found = fromJson(asObject(parseJson(text))[name] ?? null, schema.attributes[name]!.type);
      if (!("value" in found) || isNull(found.value)) return [];
      this.#values.set(toKey(upgraded, name), found.value);
      return collectStrings(found.value);
    });
  }

  find(object: Value, setting: string): Value | undefined {
    return this.#values.size === 0 ? undefined : this.#values.get(toKey(object, setting));
  }
}

/** Identifies an instance by its revision, which is random. */
const toKey = (object: Value, setting: string): string =>
  `${String(getFields(object)?.get("revision")?.data)} ${setting}`;
