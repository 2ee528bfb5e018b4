/**
 * @module Records which inputs gave a setting its applied value, so that a plan without the key of an encrypted file can
 * recognise an unchanged value. The engine supplies a digest of the inputs. Each record also covers the stored value or
 * its hash, so it stops matching if any engine applies another value.
 */
import { hash } from "node:crypto";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { toPlain } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import { updatePrivate } from "./planned-private-data.ts";
import { decodePrivate, lastApplied } from "./private-data.ts";
import { computeFingerprint } from "./secret-fingerprint.ts";
import type { SecretHasher } from "./secret-hash.ts";

/** A stored instance, and the digests of the current inputs of its settings. */
export interface InstanceInputs {
  readonly schema: ResourceSchema;
  readonly object: Value;
  readonly private: Uint8Array;
  readonly digests: ReadonlyMap<string, string>;
}

/** Lists the settings that have a digest, each with the record that the state has if its inputs are the applied ones. */
function listSettings({ schema, object, private: bytes, digests }: InstanceInputs) {
  const data = decodePrivate(schema, bytes);
  const fields = getFields(lastApplied(object, data))!;
  return [...digests].flatMap(([name, digest]) => {
    const applied = fields.get(name);
    if (applied === undefined || schema.attributes[name] === undefined) return [];
    const secretHash = data.secrets.get(name);
    const record = hash("sha256", `${digest} ${secretHash ?? valueKey(applied)}`, "base64");
    return [{ name, applied, secretHash, record, isRecorded: data.inputs?.get(name) === record }];
  });
}

/** Returns the applied values of the settings whose inputs are unchanged. That of a write-only setting is null. */
export const findUnchangedSettings = (instance: InstanceInputs): ReadonlyMap<string, Value> =>
  new Map(
    listSettings(instance).flatMap(({ name, applied, isRecorded }) => (isRecorded ? [[name, applied]] : [])),
  );

/**
 * Returns the private data with a record for each setting whose inputs give the applied value. They do not, for example,
 * after a failure or with `ignore_changes`. The result is undefined if the records are up to date.
 *
 * @param getConfig evaluates the configuration without marks. It is called only if a record is missing.
 */
export async function recordAppliedInputs(
  hashes: SecretHasher,
  instance: InstanceInputs,
  getConfig: () => Value,
): Promise<Uint8Array | undefined> {
  const { schema, object } = instance;
  // A step with private data counts as applied. See `plan-disabling.ts`.
  if (wasSkipped(getFields(object))) return undefined;
  const isApplied = async ({ name, applied, secretHash }: ReturnType<typeof listSettings>[number]) => {
    const attribute = schema.attributes[name]!;
    const value = getFields(getConfig())?.get(name);
    if (value === undefined || !isWhollyKnown(value)) return false;
    if (secretHash !== undefined)
      return hashes.matches(secretHash, computeFingerprint(attribute, toPlain(value)));
    // A credential without a hash never causes an update.
    return attribute.credential !== undefined || valuesEqual(value, applied);
  };
  const inputs = new Map<string, string>();
  for (const setting of listSettings(instance))
    if (setting.isRecorded || (await isApplied(setting))) inputs.set(setting.name, setting.record);
  const stored = decodePrivate(schema, instance.private).inputs ?? new Map();
  return isSameData([...inputs].sort(), [...stored].sort())
    ? undefined
    : updatePrivate(schema, instance.private, { inputs });
}
