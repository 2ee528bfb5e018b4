/**
 * @module Reads `RevokedHostKeys` files (ssh_config(5)), which list one revoked public key per line. Unlike OpenSSH,
 * this module does not support binary revocation lists (KRL). If the file is a KRL or is unreadable, all hosts are
 * rejected, as OpenSSH does for an unreadable file.
 */

import { systemReason } from "../../../diagnostics/system-error.ts";
import { isTypeOfKey } from "../../shell/ssh-keys.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { readText } from "../read-local-file.ts";
import { toPlainKey } from "./certificate.ts";

/** A revoked host key, with the file and line that list it as revoked. */
export interface RevokedKey {
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The key in SSH wire format. */
  readonly key: Buffer;
}

/**
 * Reads the keys in `RevokedHostKeys` files.
 * @throws HostError with code `login_settings` if a file is unreadable, binary or malformed
 */
export async function readRevokedKeys(
  login: SshLoginSettings,
  files: readonly string[],
): Promise<readonly RevokedKey[]> {
  const texts = await Promise.all(
    files.map(async (file) => ({ file, text: await readRevocationFile(login, file) })),
  );
  return texts.flatMap(({ file, text }) => parseRevokedKeys(login, text, file));
}

/**
 * Parses a `RevokedHostKeys` file with one public key per line. A malformed line is an error, because skipping it could
 * leave a revoked key trusted.
 */
function parseRevokedKeys(login: SshLoginSettings, text: string, file: string): readonly RevokedKey[] {
  return text.split("\n").flatMap((raw, index) => {
    const [type = "", encoded] = raw.trim().split(/[ \t]+/);
    if (type === "" || type.startsWith("#")) return [];
    const key = Buffer.from(encoded ?? "", "base64");
    if (isTypeOfKey(type, key)) return [{ file, line: index + 1, key: toPlainKey(key) }];
    throw new HostError(
      "login_settings",
      login.host,
      `Line ${index + 1} of the RevokedHostKeys file ${file} is not a public key`,
      'Write each key as "ssh-ed25519 AAAA…", without a host name or marker. As in OpenSSH, all hosts are rejected until the file is fixed.',
    );
  });
}

async function readRevocationFile(login: SshLoginSettings, file: string): Promise<string> {
  const advice = `All hosts are rejected while the RevokedHostKeys file is unusable. Provide a readable list of public keys, or set transport = "openssh" to use a binary list.`;
  let text: string;
  try {
    text = await readText(file);
  } catch (error) {
    const message = `The RevokedHostKeys file ${file} cannot be read: ${systemReason(error)}`;
    throw new HostError("login_settings", login.host, message, advice);
  }
  // This is the magic number of a binary key revocation list (PROTOCOL.krl, 2).
  if (text.startsWith("SSHKRL\n\0")) {
    const message = `The RevokedHostKeys file ${file} is a binary key revocation list (KRL), which the built-in SSH client does not support`;
    throw new HostError("login_settings", login.host, message, advice);
  }
  return text;
}
