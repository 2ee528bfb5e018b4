/** @module Computes the SHA-256 digests of write-only values. A digest is only ever stored as a salted scrypt hash. */
import { hash } from "node:crypto";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import type { AttributeSchema } from "../../values/schema/schema.ts";

/**
 * Returns the lower-case hexadecimal SHA-256 hash of a UTF-8 string, or of the sorted entries of a map. The value of a
 * setting that accepts any type is hashed together with its type, so that `80` and `"80"` differ.
 */
export function computeFingerprint({ type }: AttributeSchema, value: Plain): string {
  const format = type.kind === "dynamic" ? formatWithType : formatStrings;
  return hash("sha256", format(value));
}

const formatStrings = (value: Plain): string =>
  isPlainObject(value) ? JSON.stringify(Object.entries(value).sort()) : String(value);

function formatWithType(value: Plain): string {
  if (Array.isArray(value)) return `[${value.map(formatWithType).join()}]`;
  if (!isPlainObject(value)) return typeof value === "string" ? JSON.stringify(value) : String(value);
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${formatWithType(value[name]!)}`).join()}}`;
}

/** Returns the fingerprint of the value that a write-only setting has on the host, or undefined if there is none. */
export function readFingerprint(
  kind: StepKind,
  object: PlainObject,
  facts: unknown,
  name: string,
): string | undefined {
  // A kind may return the configured spelling of an equivalent value, which a refresh could not reproduce.
  const secret = kind.read.secret?.({
    settings: withDefaults(kind, { ...object, [name]: null }),
    facts,
    setting: name,
  });
  if (secret === undefined || "fingerprint" in secret) return secret?.fingerprint;
  const [value] = secret.candidates;
  return value === undefined ? undefined : computeFingerprint(kind.schema.attributes[name]!, value);
}
