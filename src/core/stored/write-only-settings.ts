/**
 * @module Detects configuration changes and drift in write-only settings, whose values are never stored.
 * The private state holds a salted scrypt hash of each value's SHA-256 digest. The host reports the same digest, so a
 * refresh can detect drift without transferring the secret.
 */

import { withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import type { PropertyChange } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { type PlainObject, toPlain } from "../../values/plain-data.ts";
import {
  hasWriteOnly,
  listSecretForms,
  listSecretVariants,
  writeOnlySettings,
} from "../../values/schema/attribute-flags.ts";
import { ignoreSecretChangesName } from "../../values/schema/credential-settings.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { isNull, nullValue, Unknown, unknownValue, type Value } from "../../values/value.ts";
import type { PlanRequest } from "../provider.ts";
import { isReplica } from "../read/step-facts.ts";
import { withConfiguredValues } from "../terraform-value-conversion.ts";
import type { PrivateData } from "./private-data.ts";
import { computeFingerprint, readFingerprint } from "./secret-fingerprint.ts";
import type { SecretHasher } from "./secret-hash.ts";

/** The hashes of write-only values, keyed by setting name. */
export type SecretHashes = ReadonlyMap<string, string>;

/**
 * Returns the private state key for secrets that the host stores in a derived form, such as a password hash. The entry
 * holds a hash of that derived form.
 */
const hostHashKey = (name: string): string => `${name} on host`;

/**
 * Adds the configured values of write-only settings to a resource's attributes. The result contains secrets, so it must
 * never be stored or displayed.
 */
export function withWriteOnly(schema: ResourceSchema, object: PlainObject, config: Value): PlainObject {
  const fields = getFields(config);
  if (fields === undefined || !hasWriteOnly(schema)) return object;
  return withConfiguredValues(object, listWriteOnlyFields(schema), fields);
}

const listWriteOnlyFields = memoize((schema: ResourceSchema): readonly string[] => [
  ...writeOnlySettings(schema).map(({ name }) => name),
  ...Object.keys(schema.blocks).filter((name) => hasWriteOnly(schema.blocks[name]!)),
]);

/** Checks whether a configuration sets any write-only setting other than a credential, which its kind masks. */
export function setsWriteOnly({ schema }: Pick<Kind, "schema">, config: Value): boolean {
  const fields = getFields(config);
  return (
    fields !== undefined &&
    writeOnlySettings(schema).some(
      ({ name }) => !schema.attributes[name]!.credential && !isNull(fields.get(name)!),
    )
  );
}

/** Checks whether a planned or stored object uses the secret form of a setting, such as `secret_line`. */
export const hasSecretForm = ({ schema }: Pick<Kind, "schema">, object: Value): boolean =>
  listSecretForms(schema.attributes).some(
    ({ intact }) => (getFields(object)?.get(intact)?.data ?? null) !== null,
  );

/**
 * Returns an edit for each write-only setting whose value is unknown or differs from the last applied value. The edits
 * reveal no values: `before` and `after` are null or unknown.
 * @param prior the stored object
 */
export async function writeOnlyEdits(
  hashes: SecretHasher,
  { schema }: Pick<Kind, "schema">,
  { config, prior, unchangedSecrets }: Pick<PlanRequest, "config" | "prior" | "unchangedSecrets">,
  { secrets }: PrivateData,
): Promise<readonly PropertyChange[]> {
  const fields = getFields(config);
  if (fields === undefined) return [];
  const edits: PropertyChange[] = [];
  for (const { name, intact } of writeOnlySettings(schema)) {
    const value = fields.get(name)!;
    const stored = secrets.get(name);
    const before = nullValue(value.type);
    const { credential, hostEffect } = schema.attributes[name]!;
    // A handler may have a credential without a hash.
    const wasSet = credential ? (getFields(prior)?.get(intact)?.data ?? null) !== null : stored !== undefined;
    if (wasSet && unchangedSecrets?.includes(name)) continue;
    // `ignore_changes` passes null for a write-only setting, so a missing credential must not run the step.
    if (isNull(value) && (!wasSet || credential)) continue;
    if (credential && fields.get(ignoreSecretChangesName)?.data === true) continue;
    // Rotating a credential that does not affect the host, such as a download token, must not cause a diff or trigger
    // handlers.
    const isRotated = wasSet && !isNull(value) && isWhollyKnown(value);
    if (isRotated && (hostEffect === false || stored === undefined)) continue;
    if (!isWhollyKnown(value)) {
      edits.push({ path: at(name), before, after: unknownValue(value.type) });
      continue;
    }
    const isUnchanged =
      stored !== undefined &&
      (await hashes.matches(stored, computeFingerprint(schema.attributes[name]!, toPlain(value))));
    if (!isUnchanged) edits.push({ path: at(name), before, after: before });
  }
  return edits;
}

/**
 * Returns the write-only settings whose value was only moved between a plain setting and its secret variant, such as
 * from `content` to `secret_content`.
 * @param prior the refreshed object
 * @param planned the planned object
 */
export async function findUnchangedSecrets(
  hashes: SecretHasher,
  { schema }: Pick<Kind, "schema">,
  config: Value,
  { prior, applied, planned }: { readonly prior: Value; readonly applied: Value; readonly planned: Value },
  { secrets }: PrivateData,
): Promise<ReadonlySet<string>> {
  const same = new Set<string>();
  for (const { name, intact } of writeOnlySettings(schema)) {
    const attribute = schema.attributes[name]!;
    const twin = attribute.twin ?? attribute.secretFormOf;
    const value = getFields(config)?.get(name);
    if (twin === undefined || value === undefined || !isWhollyKnown(value)) continue;
    const hashIn = (object: Value): unknown => {
      const other = getFields(object)?.get(twin);
      if (other === undefined || isNull(other) || !isWhollyKnown(other)) return undefined;
      return attribute.twin === undefined ? computeFingerprint(attribute, toPlain(other)) : other.data;
    };
    const stored = secrets.get(name);
    if (stored === undefined && !isNull(value)) {
      const hash = computeFingerprint(attribute, toPlain(value));
      if (hash === hashIn(applied) && hash === hashIn(prior)) same.add(name);
    } else if (stored !== undefined && isNull(value) && getFields(prior)?.get(intact)?.data === true) {
      const hash = hashIn(planned);
      if (typeof hash !== "string") continue;
      // A twin hashes the bytes on the host, which differ from the configured value for a secret in base64.
      const onHost = secrets.get(hostHashKey(name)) ?? stored;
      const candidates = attribute.twin === undefined ? [stored, onHost] : [onHost];
      for (const known of new Set(candidates)) if (await hashes.matches(known, hash)) same.add(name);
    }
  }
  return same;
}

/**
 * Plans the `intact` flag that reports drift for each write-only setting. The planned flag depends only on whether the
 * setting is set, because an ephemeral value may differ between plan and apply.
 */
export function planIntactFlags(schema: ResourceSchema, diff: ResourceDiff): void {
  for (const { name, intact } of writeOnlySettings(schema)) {
    if (diff.isIgnored(name)) continue;
    const value = diff.config(name);
    if (value instanceof Unknown) diff.setNewComputed(intact);
    else diff.setNew(intact, value === null ? null : true);
  }
}

/**
 * Returns the hashes of the applied write-only values, to be saved in the private state. Settings whose drift is
 * ignored keep their existing hashes.
 */
export async function hashAppliedSecrets(
  hashes: SecretHasher,
  kind: StepKind,
  { desired, facts }: { readonly desired: PlainObject; readonly facts: unknown },
  { secrets }: PrivateData,
  ignored: ReadonlySet<string>,
): Promise<SecretHashes> {
  const result = new Map<string, string>();
  for (const { name } of writeOnlySettings(kind.schema)) {
    const value = desired[name] ?? null;
    if (ignored.has(name)) {
      for (const [key, hash] of secrets) if (key === name || key === hostHashKey(name)) result.set(key, hash);
    } else if (value !== null) {
      const written = computeFingerprint(kind.schema.attributes[name]!, value);
      const found = readFingerprint(kind, desired, facts, name);
      result.set(name, await hashes.of(written));
      if (found !== undefined && found !== written) result.set(hostHashKey(name), await hashes.of(found));
    }
  }
  return result;
}

/**
 * Returns the `intact` flags for the configured write-only settings that have a plain variant, such as `secret_content`.
 * A kind does not report the host's value in the plain setting while the flag is set.
 */
export const flagSecretVariants = (
  { schema }: Pick<Kind, "schema">,
  configured: readonly string[],
): PlainObject =>
  Object.fromEntries(
    listSecretVariants(schema).flatMap(({ name, intact }) =>
      configured.includes(name) ? [[intact, true]] : [],
    ),
  );

/** Returns the hashes to store for the write-only values that an import found on the host. */
export async function hashImportedSecrets(
  hashes: SecretHasher,
  kind: StepKind,
  observed: PlainObject,
  facts: unknown,
): Promise<SecretHashes> {
  const result = new Map<string, string>();
  for (const { name, intact } of writeOnlySettings(kind.schema)) {
    const found = observed[intact] === true ? readFingerprint(kind, observed, facts, name) : undefined;
    if (found !== undefined) result.set(name, await hashes.of(found));
  }
  return result;
}

/**
 * Detects drift in write-only settings. Each setting's `intact` flag is set to true if the value on the host still
 * matches the hash from the last apply.
 */
export async function withIntactFlags(
  hashes: SecretHasher,
  kind: StepKind,
  object: PlainObject,
  facts: unknown,
  { secrets }: PrivateData,
): Promise<PlainObject> {
  const reported: Record<string, boolean> = {};
  for (const { name, intact } of writeOnlySettings(kind.schema)) {
    const stored = secrets.get(hostHashKey(name)) ?? secrets.get(name);
    if (object[intact] === null || stored === undefined) continue;
    // Some secrets are only used for authentication and are not stored on the host, so they cannot be checked for
    // drift.
    if (kind.schema.attributes[intact]?.observed !== true) continue;
    const found = readFingerprint(kind, object, facts, name);
    reported[intact] =
      found === undefined ? isReplica(kind, facts, object) : await hashes.matches(stored, found);
  }
  return Object.keys(reported).length === 0 ? object : { ...object, ...reported };
}

/** Adds the value of each secret form that is intact on the host, if the kind reads it. The result must never be stored or displayed. */
export function withIntactSecrets(kind: StepKind, object: PlainObject, facts: unknown): PlainObject {
  const values = listSecretForms(kind.schema.attributes).flatMap(({ name, intact }) => {
    if (object[intact] !== true || typeof object[name] === "string") return [];
    const secret = kind.read.secret!({ settings: withDefaults(kind, object), facts, setting: name });
    return "candidates" in secret ? [[name, secret.candidates[0] ?? null]] : [];
  });
  return { ...object, ...Object.fromEntries(values) };
}

/** The number of values on the host that are compared with a stored hash. Each comparison takes about 30 ms. */
const maxCandidates = 16;

/**
 * Prepares a stored object for its removal. In addition to {@link withIntactFlags}, each secret form receives its value
 * again if the host still has it, even if another value is now in effect. The result must never be stored or displayed.
 */
export async function withRecoveredSecrets(
  hashes: SecretHasher,
  kind: StepKind,
  object: PlainObject,
  facts: unknown,
  data: PrivateData,
): Promise<PlainObject> {
  const checked = await withIntactFlags(hashes, kind, object, facts, data);
  for (const { name, intact } of listSecretForms(kind.schema.attributes)) {
    const stored = data.secrets.get(name);
    if (stored === undefined || checked[intact] !== false) continue;
    const secret = kind.read.secret!({ settings: withDefaults(kind, object), facts, setting: name });
    if (!("candidates" in secret)) continue;
    for (const value of secret.candidates.slice(1, maxCandidates))
      if (await hashes.matches(stored, computeFingerprint(kind.schema.attributes[name]!, value)))
        return { ...checked, [name]: value, [intact]: true };
  }
  return checked;
}
