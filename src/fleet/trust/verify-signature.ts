/** @module Verifies SSH signatures against an `allowed_signers` file. Source: ALLOWED SIGNERS in ssh-keygen(1). */

import { join, resolve } from "node:path";
import { decodeLoginFile } from "../../diagnostics/decode-text.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { readLoginFile } from "../../platform/files/read-regular.ts";
import { makeRunDirectory } from "../../platform/files/run-directory.ts";
import { writeFile } from "../../platform/files/write.ts";
import { runSshKeygen, type SignaturePurpose, signatureNamespaces } from "./ssh-keygen.ts";
import { TrustError } from "./trust-error.ts";

/** The owner of a verified signature. It contains only JSON data. */
export interface SignerIdentity {
  /** The first principal that may sign for the purpose with this key. */
  readonly principal: string;
  /** All principals and principal patterns of the key, including those for other purposes. */
  readonly principals: readonly string[];
  /** The `SHA256:…` fingerprint of the key. A certificate has the fingerprint of its key. */
  readonly fingerprint: string;
}

export interface SignedMessage {
  readonly purpose: SignaturePurpose;
  readonly message: string;
  /** The armored signature, which may come from an attacker. */
  readonly signature: string;
  /** The path of the `allowed_signers` file. */
  readonly allowedSigners: string;
}

/** Matches an armored signature. The limit leaves room for a certificate with large RSA keys. */
const armoredSignature =
  /^-----BEGIN SSH SIGNATURE-----\n([A-Za-z0-9+/=\n]{1,32768})-----END SSH SIGNATURE-----\n$/;

/**
 * Verifies a signature at the current time.
 *
 * @returns the signer, or a sentence that explains why the signature is refused
 * @throws TrustError if `ssh-keygen` or the `allowed_signers` file is missing
 */
export async function verifySignature({
  purpose,
  message,
  signature,
  allowedSigners,
}: SignedMessage): Promise<SignerIdentity | { readonly problem: string }> {
  const signersPath = resolve(allowedSigners);
  const lines = await readAllowedSigners(signersPath);
  const encoded = armoredSignature.exec(signature)?.[1];
  if (encoded === undefined) return { problem: "It has no SSH signature." };
  using directory = await makeRunDirectory();
  const signaturePath = join(directory.path, "signature");
  await writeFile(signaturePath, signature);
  const findPrincipals = (path: string) =>
    runSshKeygen(["find-principals", "-s", signaturePath, "-f", path], "");
  const first = await findPrincipals(signersPath);
  if (!first.isSuccess)
    return { problem: `Its key is not in ${signersPath}, or is not valid at this time (${first.reason}).` };
  // `find-principals` stops at the first matching line, but a key can have other principals on later lines.
  let output = first.stdout;
  const candidates = selectCandidateLines(lines, Buffer.from(encoded, "base64"));
  for (const line of candidates.length > 1 ? candidates : []) {
    const linePath = join(directory.path, "line");
    await writeFile(linePath, `${line}\n`);
    output += (await findPrincipals(linePath)).stdout;
  }
  const principals = [...new Set(output.split("\n"))].filter((name) => /^[^!]/.test(name));
  let reason = "the key has no principal";
  for (const principal of principals) {
    const namespace = signatureNamespaces[purpose];
    const args = ["verify", "-n", namespace, "-I", principal, "-s", signaturePath, "-f", signersPath];
    const result = await runSshKeygen(args, message);
    const fingerprint = / key (SHA256:[A-Za-z0-9+/]+)\n$/.exec(result.stdout)?.[1];
    if (result.isSuccess && fingerprint !== undefined) return { principal, principals, fingerprint };
    reason = result.reason;
  }
  return { problem: `Its signature does not match, or its key may not sign ${purpose}s (${reason}).` };
}

async function readAllowedSigners(path: string): Promise<readonly string[]> {
  try {
    return decodeLoginFile(await readLoginFile(path)).split("\n");
  } catch (error) {
    throw new TrustError(
      "allowed-signers-unreadable",
      "Failed to read allowed signers",
      `${path}: ${systemErrorSentence(error)}`,
    );
  }
}

/**
 * Returns the lines that can match a signature: those of certificate authorities, and those whose key occurs in the
 * signature. This only saves processes, because `ssh-keygen` decides on each line.
 */
const selectCandidateLines = (lines: readonly string[], signature: Buffer): readonly string[] =>
  lines.filter(
    (line) =>
      /cert-authority/i.test(line) ||
      // The end of a key does not depend on the spelling of its type, or on padding in front of its numbers.
      line
        .match(/AAAA[\w+/]{40,}/g)
        ?.some((key) => signature.includes(Buffer.from(key, "base64").subarray(-24))),
  );
