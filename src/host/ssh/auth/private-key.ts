/** @module Reads and decrypts SSH private keys. Keys with CRLF line endings or a missing final newline are accepted. */

import { access } from "node:fs/promises";
import type { ParsedKey } from "ssh2";
import ssh2 from "ssh2";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { fingerprint } from "../../shell/ssh-keys.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { HostError, UnusableKeyFileError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { readText } from "../read-local-file.ts";
import { convertPemKey, hasPemKey } from "./pem-key.ts";

/** A decrypted private key, with a label that identifies it in error messages. */
export interface PrivateKey {
  readonly key: ParsedKey;
  readonly label: string;
}

/**
 * Loads the key from `private_key` or `private_key_file`. Returns undefined if neither is set.
 * @throws HostError with code `login_settings` if the key cannot be read, parsed or decrypted
 */
export async function loadConfiguredKey(login: SshLoginSettings): Promise<PrivateKey | undefined> {
  if (login.privateKey !== undefined) return parseCached(login, login.privateKey, "private_key");
  if (login.privateKeyFile === undefined) return undefined;
  const path = expandHome(login.privateKeyFile);
  let text: string;
  try {
    text = await readText(path);
  } catch (error) {
    throw loginSettingsError(
      login,
      `The private key ${login.privateKeyFile} cannot be read: ${systemReason(error)}`,
      "Set private_key_file to the path of a key on the machine that runs Conn3x.",
    );
  }
  return parseCached(login, text, login.privateKeyFile);
}

/** A key file from `IdentityFile` in `ssh_config`, or one of OpenSSH's default key files. */
export interface IdentityFile {
  readonly path: string;
  /** The key in the file, if it is usable. */
  readonly key?: PrivateKey;
  /** The reason why the key is unusable. It is absent if the file does not exist. */
  readonly problem?: string;
}

/** Loads the key files that `IdentityFile` lists in `ssh_config`, or OpenSSH's default key files, in order. */
export const loadIdentityFiles = (login: EffectiveLoginSettings): Promise<readonly IdentityFile[]> =>
  Promise.all(
    login.identityFiles.map(async (path): Promise<IdentityFile> => {
      const text = await readText(expandHome(path)).catch(() => undefined);
      if (text === undefined) return { path };
      try {
        return { path, key: parseCached(login, text, path) };
      } catch (error) {
        return { path, problem: (error as Error).message };
      }
    }),
  );

/**
 * Returns the `-cert.pub` files that exist next to the configured private keys. OpenSSH offers these certificates
 * automatically (ssh(1), `-i`).
 */
export async function findCertificateFiles({
  privateKey,
  privateKeyFile,
  identityFiles,
}: EffectiveLoginSettings): Promise<readonly string[]> {
  if (privateKey !== undefined) return [];
  const paths = privateKeyFile === undefined ? identityFiles : [privateKeyFile];
  const found = await Promise.all(paths.map(findCertificateFile));
  return found.filter((file) => file !== undefined);
}

/** Returns the path of the certificate next to a key file, or undefined if it does not exist. */
export async function findCertificateFile(keyFile: string): Promise<string | undefined> {
  const path = `${keyFile}-cert.pub`;
  return access(expandHome(path)).then(
    () => path,
    () => undefined,
  );
}

/**
 * Returns the public half of each configured private key, in SSH wire format. `.pub` files are also read, because a
 * private key may be encrypted or exist only in the SSH agent.
 * @param files the key files to read (default: all key files that are configured for the host)
 */
export async function loadConfiguredPublicKeys(
  login: EffectiveLoginSettings,
  files = listConfiguredKeyFiles(login),
): Promise<readonly Buffer[]> {
  const texts = await Promise.all(
    files.flatMap((path) => [`${path}.pub`, path].map((file) => readText(expandHome(file)).catch(() => ""))),
  );
  return [...texts, files.length > 0 ? "" : (login.privateKey ?? "")].flatMap((text) => {
    const key = text === "" ? new Error() : parseKeyText(text, login.passphrase);
    return key instanceof Error ? readEmbeddedPublicKey(text) : [key].flat().map((one) => one.getPublicSSH());
  });
}

/** Returns the key files of a login. An inline key or `private_key_file` replaces the identity files. */
function listConfiguredKeyFiles(login: EffectiveLoginSettings): readonly string[] {
  if (login.privateKey !== undefined) return [];
  return login.privateKeyFile === undefined ? login.identityFiles : [login.privateKeyFile];
}

/**
 * Returns the public key that a private key in OpenSSH format stores unencrypted (PROTOCOL.key). The result is empty
 * for other formats and for truncated keys.
 */
function readEmbeddedPublicKey(text: string): readonly Buffer[] {
  const data = Buffer.from(/-----BEGIN OPENSSH PRIVATE KEY-----([^-]*)/.exec(text)?.[1] ?? "", "base64");
  const skipString = (offset: number): number =>
    offset + 4 > data.length ? Infinity : offset + 4 + data.readUInt32BE(offset);
  // The public key follows the cipher, the key derivation function, its options and the number of keys.
  const start = skipString(skipString(skipString("openssh-key-v1\0".length))) + 4;
  const end = skipString(start);
  return end > data.length ? [] : [data.subarray(start + 4, end)];
}

/** The cache of parsed keys. Decryption takes at least 0.1 s, and many hosts usually share one key. */
const parsedKeyCache = new Map<string, ParsedKey>();

function parseCached(login: SshLoginSettings, text: string, source: string): PrivateKey {
  const cacheKey = JSON.stringify([text, login.passphrase]);
  const key = parsedKeyCache.getOrInsertComputed(cacheKey, () => parsePrivateKey(login, text, source));
  return { key, label: `${fingerprint(key.getPublicSSH())} (${source})` };
}

function parsePrivateKey(login: SshLoginSettings, text: string, source: string): ParsedKey {
  const result = parseKeyText(text, login.passphrase);
  if (result instanceof Error) throw unusableKeyError(login, source, result);
  const key = Array.isArray(result) ? result[0]! : result;
  if (!key.isPrivateKey()) {
    throw new UnusableKeyFileError(
      "login_settings",
      login.host,
      `${source} contains a public key, and the matching private key is not in the SSH agent`,
      "Specify the private key (the file without .pub), or add it to the agent with ssh-add.",
    );
  }
  return key;
}

/**
 * Converts CRLF to LF in a private key and adds the final newline, which is often missing when the key is given inline.
 */
export const normalizeKeyText = (text: string): string => `${text.replaceAll("\r\n", "\n").trim()}\n`;

/** Parses a public or private key in any format that `ssh` accepts. */
export function parseKeyText(text: string, passphrase?: string): ParsedKey | ParsedKey[] | Error {
  const normalized = normalizeKeyText(text);
  if (!hasPemKey(normalized)) return ssh2.utils.parseKey(normalized, passphrase);
  const converted = convertPemKey(normalized, passphrase);
  return converted instanceof Error ? converted : ssh2.utils.parseKey(converted);
}

/** Checks whether a key failed to parse only because its passphrase is missing. */
export const isMissingPassphraseError = (error: Error): boolean => /no passphrase/i.test(error.message);

function unusableKeyError(login: SshLoginSettings, source: string, error: Error): HostError {
  if (isMissingPassphraseError(error)) {
    return new UnusableKeyFileError(
      "login_settings",
      login.host,
      `The private key ${source} is encrypted`,
      "Set passphrase, or add the key to the agent with ssh-add.",
    );
  }
  if (login.passphrase !== undefined && /decrypt|integrity|passphrase|bad/i.test(error.message)) {
    return loginSettingsError(login, `The passphrase for the private key ${source} is incorrect`, "");
  }
  return loginSettingsError(
    login,
    `The private key ${source} cannot be used: ${error.message}`,
    "The key must be in OpenSSH or PEM format.",
  );
}

function loginSettingsError(login: SshLoginSettings, message: string, advice: string): HostError {
  return new HostError("login_settings", login.host, message, advice);
}
