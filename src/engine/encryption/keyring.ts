/** @module Encrypts with the method of a `state` or `plan` block, and decrypts with that method or its fallbacks. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { encryptAesGcm } from "./aes-gcm.ts";
import { decryptionError, EncryptionError, KeyMismatchError } from "./encryption-error.ts";
import type { EncryptionKey, EncryptionMethod } from "./encryption-method.ts";
import { type Envelope, formatEnvelope } from "./envelope.ts";

/** All methods throw an `EncryptionError` on failure. */
export class Keyring {
  /** The method for new data, followed by the fallbacks. */
  readonly methods: readonly (EncryptionMethod | "unencrypted")[];
  readonly #isEnforced: boolean;

  constructor(methods: Keyring["methods"], isEnforced = false) {
    this.methods = methods;
    this.#isEnforced = isEnforced;
  }

  /** Whether new data is encrypted. */
  get isEncrypting(): boolean {
    return this.methods[0] !== "unencrypted";
  }

  get acceptsClearText(): boolean {
    return this.methods.includes("unencrypted");
  }

  /** Returns the key for new data, or undefined if new data is stored in clear text. */
  async getKey(): Promise<EncryptionKey | undefined> {
    const [method] = this.methods;
    return method === "unencrypted" ? undefined : method!.getKey();
  }

  /**
   * Decrypts an envelope with the first method that fits.
   * @param name the name of the data in messages, such as a path
   */
  async decrypt(
    envelope: Envelope | "damaged",
    name: string,
  ): Promise<{ data: Buffer; isFallback: boolean }> {
    if (envelope === "damaged")
      throw decryptionError(
        `${name} is truncated or damaged, or has an unknown format. Nothing was changed. Restore it from a backup.`,
      );
    const reasons: string[] = [];
    let failure: unknown;
    for (const [index, method] of this.methods.entries()) {
      if (method === "unencrypted") continue;
      try {
        return { data: await method.decrypt(envelope), isFallback: index > 0 };
      } catch (error) {
        if (error instanceof KeyMismatchError) reasons.push(`\n- ${method.address}: ${error.message}.`);
        else if (error instanceof EncryptionError) failure ??= error;
        else throw error;
      }
    }
    if (failure !== undefined) throw failure;
    const names = Object.keys(envelope.metadata).map((one) => JSON.stringify(one.slice(0, 100)));
    const origin = names.length === 0 ? "" : ` It was encrypted with ${formatNameList(names)}.`;
    throw decryptionError(
      `No configured method can decrypt ${name}.${origin}\n${reasons.join("")}\n\nNothing was changed. Check the key. If you have changed the key or renamed its key provider, declare the previous one under its old name and add its method in a fallback block. If the data is damaged, restore it from a backup.`,
    );
  }

  /** Checks that data may be read although it is not encrypted. Anyone with write access could have forged it. */
  checkClearText(name: string): void {
    if (this.acceptsClearText) return;
    const first = this.#isEnforced ? "remove enforced = true, " : "";
    throw new EncryptionError(
      errorDiagnostic(
        "unencrypted-data-refused",
        "Unencrypted data not allowed",
        `${name} is not encrypted, but the encryption settings accept only encrypted data. Nothing was changed. If you are enabling encryption and trust this data, ${first}declare method "unencrypted" "migrate" {}, add fallback { method = method.unencrypted.migrate } next to the method, and run this command again. "conn3x apply" then encrypts the state of the selected workspace, and "conn3x init -migrate-state" encrypts the states that it copies.`,
      ),
    );
  }
}

/** Encrypts data and returns the text of its envelope. */
export const encryptEnvelope = (
  key: EncryptionKey,
  data: Uint8Array,
  fields: Pick<Envelope, "serial" | "lineage"> = {},
): string => formatEnvelope({ ...fields, metadata: key.metadata, data: encryptAesGcm(key, data) });
