/**
 * @module Applies the encryption settings to states and saved plans. The rest of this folder is loaded only if there are
 * settings.
 */
import type { Configuration } from "../../compiler/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { createFailingBackend } from "../state/backend/failing-backend.ts";
import { encodeToBuffer } from "../state/encode-text.ts";
import type { StateFile } from "../state/state.ts";
import { BackendError, type StateBackend } from "../state/state-backend.ts";
import { serializeState } from "../state/write-state.ts";
import type { Keyring } from "./keyring.ts";
import type { EncryptionInputs, TargetName } from "./load-keyring.ts";

/** Checks for an `encryption` block or `TF_ENCRYPTION`. As in OpenTofu, a blank variable counts as unset. */
export const hasEncryptionSettings = ({ encryption }: Pick<Configuration, "encryption">): boolean =>
  encryption !== undefined || Boolean(process.env.TF_ENCRYPTION?.trim());

/**
 * Returns the keyring for the state or for plans, or undefined if they are not encrypted.
 * @throws BackendError if the settings are invalid
 */
export async function openKeyring(inputs: EncryptionInputs, name: TargetName): Promise<Keyring | undefined> {
  if (!hasEncryptionSettings(inputs.configuration)) return undefined;
  return (await import("./load-keyring.ts")).loadKeyring(inputs, name);
}

/**
 * Returns a function that adds encryption to any backend. If the settings are invalid, it returns a placeholder whose
 * operations all fail. Every backend must pass through this function before its state is read or written.
 */
export async function prepareStateEncryption(
  inputs: EncryptionInputs,
  name: TargetName = "state",
): Promise<(backend: StateBackend) => StateBackend> {
  try {
    const keyring = await openKeyring(inputs, name);
    if (keyring === undefined) return (backend) => backend;
    const { createEncryptedBackend } = await import("./encrypted-backend.ts");
    return (backend) => createEncryptedBackend(backend, keyring);
  } catch (error) {
    if (!(error instanceof BackendError)) throw error;
    return () => createFailingBackend(error.diagnostic);
  }
}

/**
 * Returns the content of a file that `state push` can restore. It is encrypted as the state would be.
 * @throws BackendError if the key is unavailable
 */
export async function encodeBackup(state: StateFile, inputs: EncryptionInputs): Promise<Buffer | string> {
  const clear = encodeToBuffer(serializeState(state));
  const key = await (await openKeyring(inputs, "state"))?.getKey();
  if (key === undefined) return clear;
  const { encryptEnvelope } = await import("./keyring.ts");
  return encryptEnvelope(key, clear, { serial: state.serial, lineage: state.lineage });
}

/** Returns functions that convert between the content of a plan and its file. Both throw a `BackendError`. */
export function createPlanEncryption(inputs: EncryptionInputs) {
  const load = () => import("./encrypted-plan.ts");
  const isConfigured = hasEncryptionSettings(inputs.configuration);
  return {
    encrypt: async (content: Buffer) =>
      isConfigured ? (await load()).encryptPlan(inputs, content) : content,
    decrypt: async (file: Buffer, path: string) =>
      isConfigured ? (await load()).decryptPlan(inputs, file, path) : file,
  };
}

/** Returns the problems in the structure of the settings. */
export const validateEncryption = async (configuration: Configuration): Promise<readonly Diagnostic[]> =>
  hasEncryptionSettings(configuration)
    ? (await import("./load-keyring.ts")).checkSettings(configuration)
    : [];

/** Returns a warning while an encrypted state can still be replaced with a clear-text one. OpenTofu also warns. */
export async function checkUnencryptedFallback(inputs: EncryptionInputs): Promise<readonly Diagnostic[]> {
  // The backend reports invalid settings.
  const keyring = await openKeyring(inputs, "state").catch(() => undefined);
  if (!keyring?.isEncrypting || !keyring.acceptsClearText) return [];
  return [
    warningDiagnostic(
      "unencrypted-fallback",
      "Unencrypted state is still accepted",
      "The state has an unencrypted fallback method, so anyone who can write the state can replace it with a forged one. Remove the fallback block after you have applied once in each workspace.",
    ),
  ];
}
