/**
 * @module Supplies the write-only credentials of a stored instance to a refresh or a deletion, which receive no
 * configuration.
 *
 * The instance's `credentials` setting names an entry in the provider's configuration. If that entry is gone, for
 * example because the step was renamed or removed, any value that matches the hash of the last one is used instead.
 */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { toPlain } from "../../values/plain-data.ts";
import {
  credentialSettings,
  credentialsKeyName,
  needsCredential,
  type UnconfiguredOperation,
} from "../../values/schema/credential-settings.ts";
import type { Type } from "../../values/type.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { computeFingerprint } from "../stored/secret-fingerprint.ts";
import { plainObject } from "../terraform-value-conversion.ts";

export interface RestoredCredentials {
  /** The stored object with the credentials that were found. It must never be stored or displayed. */
  readonly object: Value;
  /** The names of the credentials that the operation needs, but that were not found. */
  readonly missing: readonly string[];
  /** Whether the operation cannot read the object. If {@link missing} is empty, a deletion has nothing to do anyway. */
  readonly isIncomplete: boolean;
  /** The error of a secret that could not be read, if it explains why a credential is missing. */
  readonly cause?: Diagnostic | undefined;
}

/** The parts of a request that describe a stored instance. */
interface StoredInstance {
  readonly prior: Value;
  readonly private: Uint8Array;
  /** The instance's configuration, if it still has one. Its values take precedence. */
  readonly config?: Value;
}

/** Adds the credentials that an operation needs to a stored object. */
export async function restoreCredentials(
  context: ProviderContext,
  kind: Kind,
  instance: StoredInstance,
  operation: UnconfiguredOperation,
): Promise<RestoredCredentials> {
  const fields = getFields(instance.prior);
  const isSet = (name: string) => (fields?.get(name)?.data ?? null) !== null;
  const found = new Map<string, Value>();
  const missing: string[] = [];
  let isIncomplete = false;
  let cause: Diagnostic | undefined;
  for (const setting of credentialSettings(kind.schema)) {
    if (!isSet(setting.flag)) continue;
    const isNeeded = needsCredential(setting, operation, isSet);
    // A deletion reads the object first.
    if (!isNeeded && !needsCredential(setting, "refresh", isSet)) continue;
    const value = await findCredential(context, kind, instance, setting.name);
    if (value !== undefined) found.set(setting.name, value);
    else if (isNeeded) {
      missing.push(setting.name);
      cause ??= reportUnreadableSecret(context, instance.prior, setting.name, operation);
    }
    isIncomplete ||= value === undefined && setting.use[operation] !== undefined;
  }
  const object = found.size === 0 ? instance.prior : objectValue(new Map([...fields!, ...found]));
  return { object, missing, isIncomplete, cause };
}

/** Reports and returns the error of a secret that could not be read, if that secret could be the missing credential. */
function reportUnreadableSecret(
  { configured }: ProviderContext,
  object: Value,
  name: string,
  operation: UnconfiguredOperation,
): Diagnostic | undefined {
  const { credentials, onMissingSecret } = configured.now;
  if (onMissingSecret === undefined) return undefined;
  // A deletion can use the value of any entry. A refresh without an entry is repeated with the step's configuration.
  if (operation === "delete") return credentials.hasUnknown(name) ? onMissingSecret() : undefined;
  const entry = getEntryName(object);
  return entry !== undefined && credentials.hasUnknown(name, entry) ? onMissingSecret() : undefined;
}

async function findCredential(
  context: ProviderContext,
  { schema }: Kind,
  { prior, private: bytes, config }: StoredInstance,
  name: string,
): Promise<Value | undefined> {
  const configured = config && getFields(config)?.get(name);
  if (configured !== undefined && !isNull(configured) && isWhollyKnown(configured)) return configured;
  const { type } = schema.attributes[name]!;
  const known = findNamedCredential(context, prior, name, type);
  const hash = decodePrivate(schema, bytes).secrets.get(name);
  if (known !== undefined || hash === undefined) return known;
  for (const candidate of context.configured.now.credentials.list(name, type))
    if (await context.hashes.matches(hash, computeFingerprint(schema.attributes[name]!, toPlain(candidate))))
      return candidate;
  return undefined;
}

/** Returns a credential from the entry that a stored object names. */
export function findNamedCredential(
  { configured }: ProviderContext,
  object: Value,
  name: string,
  type: Type,
): Value | undefined {
  const entry = getEntryName(object);
  return entry === undefined ? undefined : configured.now.credentials.find(entry, name, type);
}

function getEntryName(object: Value): string | undefined {
  const entry = getFields(object)?.get(credentialsKeyName)?.data;
  return typeof entry === "string" ? entry : undefined;
}

/** Describes the missing settings and the provider argument that supplies them. */
function describeMissing(object: Value, missing: readonly string[]) {
  const name = getEntryName(object);
  const entry = JSON.stringify(name ?? "previous");
  const settings = missing.map((setting) => `${setting} = var.NAME`).join(", ");
  return {
    problem: `${missing.join(" and ")}, which the state does not store and the provider configuration does not contain`,
    advice: `add credentials = { ${entry} = { ${settings} } } to the provider "conn3x" block of the root module${name === undefined ? ", with the value of the last apply" : ""}`,
  };
}

/** Creates the warning for an object that the refresh cannot read without its credentials. */
export function unrefreshedWarning(kind: Kind, { object, missing }: RestoredCredentials): Diagnostic {
  const { problem, advice } = describeMissing(object, missing);
  return warningDiagnostic(
    "missing-credentials",
    "Missing credentials for the refresh",
    `${formatId(kind, plainObject(object))} was not checked for drift. Reading it requires ${problem}. To supply the value, ${advice}.`,
  );
}

/** Creates the error for an instance that cannot be deleted without its credentials. */
export function undeletableError(kind: Kind, { object, missing, cause }: RestoredCredentials): Diagnostic {
  if (cause !== undefined) return cause;
  const { problem, advice } = describeMissing(object, missing);
  const subject =
    kind.role === "action"
      ? 'Running the "before" action'
      : `Deleting ${formatId(kind, plainObject(object))}`;
  return errorDiagnostic(
    "missing-credentials",
    "Missing credentials for the deletion",
    `${subject} requires ${problem}. To supply the value, ${advice}.`,
  );
}
