/**
 * @module Determines the algorithms that a connection may use. The defaults are the OpenSSH 9.9 defaults that `ssh2`
 * supports, except SHA-1. Lists use the syntax of ssh_config(5): `a,b`, `+a`, `-a` and `^a`, with wildcards.
 */

import { getCiphers, getHashes } from "node:crypto";
import { wildcardRegExp } from "../../../lang/regexp/glob.ts";

/** A category of SSH algorithms. Each name corresponds to an SSH connection setting, such as `ciphers`. */
export type SshAlgorithmCategory =
  "hostKeyAlgorithms" | "kexAlgorithms" | "ciphers" | "macs" | "pubkeyAcceptedAlgorithms";

/** The algorithms that a connection may use. Each list is in order of preference. */
export interface SshAlgorithmPreferences extends Readonly<Record<SshAlgorithmCategory, readonly string[]>> {
  /**
   * Where each non-default algorithm list was configured, such as `macs` or `macs in FILE line N`. Used in error
   * messages.
   */
  readonly sources: Readonly<Partial<Record<SshAlgorithmCategory, string>>>;
  /** The compression methods that may be used after authentication. */
  readonly compression: readonly string[];
  /** The minimum size in bits of RSA host keys and user keys. */
  readonly requiredRsaSize: number;
  /**
   * Where the minimum RSA key size was configured: `required_rsa_size` or `required_rsa_size in FILE line N`. Used in
   * error messages.
   */
  readonly rsaSizeSource: string;
}

interface SshAlgorithmsBySafety {
  readonly safe: readonly string[];
  /** The algorithms that are only used if the configuration enables them explicitly. */
  readonly weak: readonly string[];
}

const keyAlgorithms: SshAlgorithmsBySafety = {
  safe: [
    "ssh-ed25519",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ecdsa-sha2-nistp521",
    "rsa-sha2-512",
    "rsa-sha2-256",
  ],
  weak: ["ssh-rsa"],
};

/**
 * The supported algorithms, fastest first. ChaCha20 comes last because `ssh2` lacks a fast implementation on some
 * platforms.
 */
const supportedAlgorithms: Readonly<Record<SshAlgorithmCategory, SshAlgorithmsBySafety>> = {
  hostKeyAlgorithms: keyAlgorithms,
  pubkeyAcceptedAlgorithms: keyAlgorithms,
  kexAlgorithms: {
    safe: [
      // It is slower than the next one, but also protects recorded traffic against a quantum computer.
      "mlkem768x25519-sha256",
      "curve25519-sha256",
      "curve25519-sha256@libssh.org",
      "ecdh-sha2-nistp256",
      "ecdh-sha2-nistp384",
      "ecdh-sha2-nistp521",
      "diffie-hellman-group-exchange-sha256",
      "diffie-hellman-group16-sha512",
      "diffie-hellman-group18-sha512",
      "diffie-hellman-group14-sha256",
    ],
    weak: ["diffie-hellman-group-exchange-sha1", "diffie-hellman-group14-sha1", "diffie-hellman-group1-sha1"],
  },
  ciphers: {
    safe: [
      "aes128-gcm@openssh.com",
      "aes256-gcm@openssh.com",
      "aes128-ctr",
      "aes192-ctr",
      "aes256-ctr",
      "chacha20-poly1305@openssh.com",
    ],
    weak: ["aes256-cbc", "aes192-cbc", "aes128-cbc", "3des-cbc"],
  },
  macs: {
    safe: [
      "hmac-sha2-256-etm@openssh.com",
      "hmac-sha2-512-etm@openssh.com",
      "hmac-sha2-256",
      "hmac-sha2-512",
    ],
    weak: ["hmac-sha1-etm@openssh.com", "hmac-sha1", "hmac-sha1-96", "hmac-md5", "hmac-md5-96"],
  },
};

/** The default minimum size of RSA keys in bits. A well-funded attacker can factor smaller keys. */
export const defaultRsaSize = 2048;

export const algorithmKinds = Object.keys(supportedAlgorithms) as readonly SshAlgorithmCategory[];

/**
 * Returns the lower-case ssh_config(5) keywords for a category of algorithms: the current name, then any former name.
 */
export const configKeywords = (kind: SshAlgorithmCategory): readonly string[] =>
  kind === "pubkeyAcceptedAlgorithms" ? [kind.toLowerCase(), "pubkeyacceptedkeytypes"] : [kind.toLowerCase()];

/** Converts a category such as `kexAlgorithms` to the name of its setting, `kex_algorithms`. */
export const toSettingName = (kind: SshAlgorithmCategory): string =>
  kind.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Checks whether an algorithm is weak and therefore disabled by default. */
export const isWeak = (kind: SshAlgorithmCategory, name: string): boolean =>
  supportedAlgorithms[kind].weak.includes(name);

/**
 * Expands a configured algorithm list, such as `+ssh-rsa`, into the names of the algorithms to use. Algorithms that the
 * `ssh2` library does not support on this machine are left out.
 * @param text a list in ssh_config(5) syntax, or undefined for the defaults
 */
export function resolveAlgorithms(kind: SshAlgorithmCategory, text: string | undefined): readonly string[] {
  const safe = supportedAlgorithms[kind].safe.filter(isAvailable);
  if (text === undefined) return safe;
  const [, sign = "", list = ""] = /^([-+^]?)(.*)$/s.exec(text.trim())!;
  const all = [...safe, ...supportedAlgorithms[kind].weak.filter(isAvailable)];
  const named = unique(
    list.split(",").flatMap((pattern) => all.filter((name) => wildcardRegExp(pattern.trim()).test(name))),
  );
  switch (sign) {
    case "+":
      return unique([...safe, ...named]);
    case "-":
      return safe.filter((name) => !named.includes(name));
    case "^":
      return unique([...named, ...safe]);
    default:
      return named;
  }
}

const unique = (list: readonly string[]): readonly string[] => [...new Set(list)];

/**
 * Maps SSH cipher and MAC names to OpenSSL names, for algorithms that may be unavailable in Node.js, for example in
 * FIPS mode.
 */
const opensslNames: Readonly<Record<string, string>> = {
  "aes128-gcm@openssh.com": "aes-128-gcm",
  "aes256-gcm@openssh.com": "aes-256-gcm",
  "chacha20-poly1305@openssh.com": "chacha20",
  "3des-cbc": "des-ede3-cbc",
  "hmac-md5": "md5",
  "hmac-md5-96": "md5",
};

let opensslAlgorithms: ReadonlySet<string> | undefined;

function isAvailable(name: string): boolean {
  const openssl = opensslNames[name];
  if (openssl === undefined) return true;
  opensslAlgorithms ??= new Set([...getCiphers(), ...getHashes()]);
  return opensslAlgorithms.has(openssl);
}
