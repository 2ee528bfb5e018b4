/**
 * @module `RevokedHostKeys` of ssh_config(5): a file of public keys, one on each line, that no host is to have. OpenSSH reads
 * binary lists (KRL) besides; where the file is one, or cannot be read, no host is logged in to, as with OpenSSH.
 */

import { systemReason } from "../../../diagnostics/system-error.ts";
import { isTypeOfKey } from "../../shell/ssh-keys.ts";
import { HostError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import { readText } from "../read-text.ts";
import { toPlainKey } from "./certificate.ts";

/** A key that a file revokes. */
export interface RevokedKey {
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** In SSH wire form. */
  readonly key: Buffer;
}

/** @throws HostError with code `login_settings` */
export async function readRevokedKeys(
  login: Login,
  files: readonly string[],
): Promise<readonly RevokedKey[]> {
  const texts = await Promise.all(
    files.map(async (file) => ({ file, text: await readRevocationFile(login, file) })),
  );
  return texts.flatMap(({ file, text }) => parseRevokedKeys(login, text, file));
}

/** Parses lines in the format of `*.pub` files. Any other line is an error, because it may be meant to revoke a key. */
function parseRevokedKeys(login: Login, text: string, file: string): readonly RevokedKey[] {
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

async function readRevocationFile(login: Login, file: string): Promise<string> {
  const advice = `All hosts are rejected while the RevokedHostKeys file is unusable. Provide a readable list of public keys, or set transport = "openssh" to use a binary list.`;
  let text: string;
  try {
    text = await readText(file);
  } catch (error) {
    const message = `The RevokedHostKeys file ${file} cannot be read: ${systemReason(error)}`;
    throw new HostError("login_settings", login.host, message, advice);
  }
  // PROTOCOL.krl, 2.
  if (text.startsWith("SSHKRL\n\0")) {
    const message = `The RevokedHostKeys file ${file} is a binary key revocation list (KRL), which the built-in SSH client does not support`;
    throw new HostError("login_settings", login.host, message, advice);
  }
  return text;
}
