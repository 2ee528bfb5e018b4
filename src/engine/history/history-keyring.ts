/** @module Chooses the methods that protect the keys of a history. They are the same under every engine. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { EncryptionError } from "../encryption/encryption-error.ts";
import type { EncryptionMethod } from "../encryption/encryption-method.ts";
import { Keyring } from "../encryption/keyring.ts";
import type { EncryptionInputs } from "../encryption/load-keyring.ts";
import { openKeyring } from "../encryption/with-encryption.ts";

/**
 * Returns the state's methods, preceded by a method for `CONN3X_HISTORY_PASSPHRASE` if that variable is set. Invalid
 * settings cause an error only when a key is needed, so records in clear text stay readable.
 */
export async function openHistoryKeyring(inputs: EncryptionInputs): Promise<Keyring> {
  const methods = await openKeyring(inputs, "state").then(
    (keyring) => keyring?.methods ?? ["unencrypted" as const],
    (error: unknown) => {
      const fail = () => Promise.reject(error);
      return [{ address: "", getKey: fail, decrypt: fail }];
    },
  );
  const explained = methods.map((method) => (method === "unencrypted" ? method : withHistoryAdvice(method)));
  const passphrase = process.env.CONN3X_HISTORY_PASSPHRASE;
  if (!passphrase) return new Keyring(explained);
  const { createPassphraseMethod } = await import("../encryption/passphrase-method.ts");
  return new Keyring([createPassphraseMethod("CONN3X_HISTORY_PASSPHRASE", passphrase), ...explained]);
}

/** Replaces the advice to use OpenTofu, which encrypts the state but not the history. */
function withHistoryAdvice(method: EncryptionMethod): EncryptionMethod {
  const explain = (error: unknown): never => {
    if (!(error instanceof EncryptionError) || error.diagnostic.code !== "unsupported-state-encryption")
      throw error;
    throw new EncryptionError(
      errorDiagnostic(
        "history-passphrase-missing",
        "Missing passphrase for the history",
        `The state is encrypted, so the history must be encrypted too, but only OpenTofu can get the key of ${method.address}. Set the environment variable CONN3X_HISTORY_PASSPHRASE.`,
      ),
    );
  };
  return {
    address: method.address,
    getKey: () => method.getKey().catch(explain),
    decrypt: (envelope) => method.decrypt(envelope).catch(explain),
  };
}
