/** @module Encrypts and decrypts saved plans according to the `plan` block. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { EncryptionError, errorAt } from "./encryption-error.ts";
import { readEncryptionSettings } from "./encryption-settings.ts";
import { parseEnvelope } from "./envelope.ts";
import { encryptEnvelope } from "./keyring.ts";
import { type EncryptionInputs, loadKeyring } from "./load-keyring.ts";

/** @throws EncryptionError */
export async function encryptPlan(inputs: EncryptionInputs, content: Buffer): Promise<Buffer> {
  const keyring = loadKeyring(inputs, "plan");
  const { plan: ignored } = keyring ? {} : readEncryptionSettings(inputs.configuration.encryption ?? []);
  if (ignored !== undefined) {
    const detail =
      "The configuration encrypts saved plans, but -untrusted ignores its encryption block. Supply the complete settings for plans in TF_ENCRYPTION, or remove -out.";
    throw errorAt(
      ignored.range,
      errorDiagnostic("untrusted-option", "Option not allowed with -untrusted", detail),
    );
  }
  const key = await keyring?.getKey();
  return key === undefined ? content : Buffer.from(encryptEnvelope(key, content));
}

/** @throws EncryptionError */
export async function decryptPlan(inputs: EncryptionInputs, file: Buffer, path: string): Promise<Buffer> {
  const keyring = loadKeyring(inputs, "plan");
  if (keyring === undefined) return file;
  // Conn3x compresses its plans with gzip, and OpenTofu's plans are ZIP archives.
  const envelope = ["1f8b", "504b"].includes(file.toString("hex", 0, 2))
    ? "clear"
    : parseEnvelope(String(file));
  if (envelope !== "clear") return (await keyring.decrypt(envelope, path)).data;
  if (keyring.acceptsClearText) return file;
  const detail = `${path} is not encrypted, but the encryption settings accept only encrypted plans. Nothing was changed. Create a new plan.`;
  throw new EncryptionError(
    errorDiagnostic("unencrypted-data-refused", "Unencrypted data not allowed", detail),
  );
}
