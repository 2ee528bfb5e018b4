/** @module Keeps the hashes of an instance's credentials current when the instance is not applied. */

import type { Kind } from "../../resources/framework/kind.ts";
import { asObject } from "../../values/json/json-tree.ts";
import { getFields } from "../../values/nested-values.ts";
import { toPlain } from "../../values/plain-data.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import type { Value } from "../../values/value.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePrivateField, encodePrivateField } from "../stored/private-data.ts";
import { computeFingerprint } from "../stored/secret-fingerprint.ts";
import { findNamedCredential } from "./restore-credentials.ts";

/** Replaces the hashes of rotated credentials whose rotation causes no update. Returns the same bytes if nothing changes. */
export async function updateCredentialHashes(
  context: ProviderContext,
  { schema }: Kind,
  object: Value,
  bytes: Uint8Array,
): Promise<Uint8Array> {
  let updated = bytes;
  for (const { name, flag } of credentialSettings(schema)) {
    if (getFields(object)?.get(flag)?.data !== true) continue;
    const { type, hostEffect } = schema.attributes[name]!;
    const json = decodePrivateField(updated) ?? {};
    const stored = asObject(json.secrets)[name];
    const value = hostEffect === false ? findNamedCredential(context, object, name, type) : undefined;
    if (value === undefined) continue;
    const fingerprint = computeFingerprint(schema.attributes[name]!, toPlain(value));
    if (typeof stored === "string" && (await context.hashes.matches(stored, fingerprint))) continue;
    const secrets = { ...asObject(json.secrets), [name]: await context.hashes.of(fingerprint) };
    updated = encodePrivateField({ ...json, secrets });
  }
  return updated;
}
