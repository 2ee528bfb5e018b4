/** @module Signs bundles and approvals with the user's SSH key. */
import { accessSync, constants } from "node:fs";
import { homedir } from "node:os";
import { resolve } from "node:path";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { runSshKeygen, type SignaturePurpose, signatureNamespaces } from "./ssh-keygen.ts";
import { TrustError } from "./trust-error.ts";

/** Creates SSH signatures with one key. */
export interface Signer {
  /**
   * Returns the armored signature of a message.
   * @throws TrustError if the key cannot be used
   */
  sign(purpose: SignaturePurpose, message: string): Promise<string>;
}

/**
 * Returns the signer for a key file. Like Git's `user.signingKey`, the file is a private key, or a public key or
 * certificate whose private key is in the SSH agent.
 *
 * @param keyPath the value of `-signing-key`, which takes precedence over `CONN3X_SIGNING_KEY`
 * @throws TrustError if no key is set or the file cannot be read
 */
export async function loadSigner(environment: NodeJS.ProcessEnv, keyPath?: string): Promise<Signer> {
  const written = keyPath || environment.CONN3X_SIGNING_KEY;
  if (!written) throw missingKeyError();
  const path = resolve(written.replace(/^~(?=\/)/, () => environment.HOME || homedir()));
  try {
    accessSync(path, constants.R_OK);
  } catch (error) {
    // The value is not quoted, because a common mistake is to put the key itself in the variable.
    const source = keyPath ? "-signing-key" : "CONN3X_SIGNING_KEY";
    throw new TrustError(
      "signing-key-unreadable",
      "Failed to read signing key",
      `The file in ${source} could not be read: ${systemErrorText(error)}. The value must be the path of an SSH key, not the key itself.`,
    );
  }
  return {
    async sign(purpose, message) {
      const args = ["sign", "-n", signatureNamespaces[purpose], "-f", path];
      const { isSuccess, stdout, reason } = await runSshKeygen(args, message, environment);
      if (isSuccess) return stdout;
      throw new TrustError(
        "signing-failed",
        "Failed to sign",
        `ssh-keygen could not sign the ${purpose} with ${path} (${reason}). If the file is a public key or has a passphrase, add the private key to the SSH agent with ssh-add.`,
      );
    },
  };
}

const missingKeyError = (): TrustError =>
  new TrustError(
    "missing-signing-key",
    "Missing signing key",
    "Workers accept only signed runs and approvals. Set -signing-key or CONN3X_SIGNING_KEY to the path of an SSH key that is listed in the workers' allowed_signers file.",
  );
