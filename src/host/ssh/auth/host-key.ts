/**
 * @module Verifies SSH host keys against the `host_key` setting or, if that is unset, against the `known_hosts` files.
 */

import { randomBytes } from "node:crypto";
import { dirname } from "node:path";
import { systemErrorAdvice, systemReason } from "../../../diagnostics/system-error.ts";
import { checkConfiguredPath, isBoundaryError } from "../../../platform/files/file-access-boundary.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { appendFile } from "../../../platform/files/write.ts";
import { fingerprint, hashHostName, keyType } from "../../shell/ssh-keys.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { circuitHostKeyAdvice, HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { readText } from "../read-local-file.ts";
import { parseCertificateKeys } from "./certificate.ts";
import type { KnownHostsEntry } from "./known-hosts.ts";
import {
  classifyHostKey,
  findCertificateAuthority,
  findHostEntries,
  knownKeyTypes,
  lookupName,
  parseKnownHosts,
} from "./known-hosts.ts";
import { type RevokedKey, readRevokedKeys } from "./revoked-keys.ts";
import { rsaBits } from "./rsa-signatures.ts";

/** The host key verification for one connection attempt. */
export interface HostKeyVerifier {
  /** The host key types to request first. */
  readonly preferred: readonly string[];
  /**
   * Returns undefined if the host key is accepted, and the error otherwise.
   * This must be synchronous. While `ssh2` waits for an asynchronous result, it processes the host's packets as if the
   * key had been accepted, and it neither delays its own packets nor encrypts them with the new keys.
   * @param key the host key in SSH wire format
   */
  verify(key: Buffer): HostError | undefined;
  /**
   * Resolves when a newly accepted host key has been written to the `known_hosts` file.
   * @throws HostError with code `login_settings` if the file cannot be written
   */
  recorded(): Promise<void>;
  /**
   * Returns an error if the host certificate's key or its signing CA has been revoked.
   *
   * Fetching the certificate takes an extra connection, so this callback is defined only when needed: the host would be
   * trusted on first use, and a revocation entry applies to it.
   *
   * @param certificate in SSH wire format
   */
  readonly checkCertificate?: (certificate: Buffer) => HostError | undefined;
}

/** The type of the key that each pinned fingerprint has matched. sshd penalises every connection that tries another type. */
const matchedKeyTypes = new Map<string, string>();

/**
 * Returns the host key types to request in each successive connection attempt. A pinned fingerprint needs several
 * attempts, because it does not reveal the key type and a host presents only one key per connection.
 */
export function keyTypeRounds(login: SshLoginSettings): readonly (readonly string[])[] {
  if (!login.hostKey?.trim().startsWith("SHA256:")) return [[]];
  const matched = matchedKeyTypes.get(login.hostKey);
  if (matched !== undefined) return [[matched]];
  return [
    ["ssh-ed25519"],
    ["ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521"],
    ["ssh-rsa"],
  ];
}

/**
 * Loads the known and revoked keys for a host, and returns a policy that verifies its host key. An RSA key that is too
 * small is rejected even if it is in `known_hosts`.
 */
export async function loadHostKeyPolicy(login: EffectiveLoginSettings): Promise<HostKeyVerifier> {
  const revokedKeys = await readRevokedKeys(login, login.revokedKeysFiles);
  const policy = await loadBasePolicy(login, revokedKeys);
  const judge = (key: Buffer): HostError | undefined => {
    const by = revokedKeys.find((one) => one.key.equals(key));
    return by === undefined
      ? (checkRsaKeySize(login, key) ?? policy.verify(key))
      : revokedKeyError(login, key, by);
  };
  return { ...policy, verify: judge };
}

async function loadBasePolicy(
  login: EffectiveLoginSettings,
  revokedKeys: readonly RevokedKey[],
): Promise<HostKeyVerifier> {
  if (login.hostKey !== undefined) return pinnedKeyPolicy(login, login.hostKey);
  if (login.hostKeyChecking === "off")
    return { preferred: [], verify: () => undefined, recorded: nothingToRecord };
  const files = [...login.knownHostsFiles, ...login.globalKnownHostsFiles];
  // Like OpenSSH, do not normalise `HostKeyAlias` as an IP address. Otherwise, a numeric alias such as 12345678 would
  // be rewritten.
  const name = login.hostKeyAlias?.toLowerCase() ?? lookupName(login.address, login.port);
  const known = await Promise.all(files.map((path) => readKnownHosts(login, path)));
  const keys = known.flatMap((all) => findHostEntries(all, name));
  let accepted: Buffer | undefined;
  let recording = Promise.resolve();
  const preferred = knownKeyTypes(keys, name);
  const revocations = [...revokedKeys, ...keys.filter(({ marker }) => marker === "revoked")];
  const acceptsNewKey = login.hostKeyChecking === "accept-new" && preferred.length === 0;
  return {
    preferred,
    ...(acceptsNewKey &&
      revocations.length > 0 && {
        checkCertificate: (certificate) => checkCertificateRevocation(login, certificate, revocations),
      }),
    verify(key) {
      // SSH verifies the host key again whenever it renegotiates the session keys, so allow a key that was already
      // accepted.
      if (accepted?.equals(key)) return undefined;
      const verdict = classifyHostKey(keys, name, key);
      if (verdict.kind === "known") return undefined;
      if (verdict.kind === "changed") return changedKeyError(login, key, verdict.known);
      if (verdict.kind === "revoked") return revokedKeyError(login, key, verdict.by);
      // Like OpenSSH, recognise the key of a host that has no entry for this port by its entries without a port.
      const portless = classifyHostKey(
        known.flat(),
        login.hostKeyAlias ? name : lookupName(login.address, 22),
        key,
      );
      if (portless.kind === "known") return undefined;
      if (portless.kind === "revoked") return revokedKeyError(login, key, portless.by);
      if (login.hostKeyChecking === "strict" || login.knownHostsCommandAt)
        return unknownKeyError(login, name, key, keys);
      accepted = key;
      recording = recordHostKey(login, name, key);
      // The error is reported through `recorded()`, so it must not count as an unhandled rejection.
      recording.catch(() => {});
      return undefined;
    },
    recorded: () => recording,
  };
}

/** The `recorded` callback for policies that never write to a `known_hosts` file. */
const nothingToRecord = async (): Promise<void> => {};

/** Returns a policy that accepts only the key or fingerprint in the `host_key` setting. */
function pinnedKeyPolicy(login: SshLoginSettings, hostKey: string): HostKeyVerifier {
  const words = hostKey.trim().split(/\s+/);
  if (words[0] === "") {
    throw new HostError(
      "login_settings",
      login.host,
      `The host_key setting of ${login.host} is empty`,
      "Set it to the host's public key, or remove it to use the known_hosts files.",
    );
  }
  if (words[0]!.startsWith("SHA256:")) {
    const wanted = words[0]!.replace(/=+$/, "");
    return {
      preferred: [],
      recorded: nothingToRecord,
      verify(key) {
        if (fingerprint(key) !== wanted) return pinMismatchError(login, key, wanted);
        matchedKeyTypes.set(hostKey, keyType(key));
        return undefined;
      },
    };
  }
  const wanted = Buffer.from(words[1] ?? "", "base64");
  if (keyType(wanted) !== words[0]) {
    throw new HostError(
      "login_settings",
      login.host,
      `The host_key setting of ${login.host} is neither a public key nor a fingerprint`,
      'Use the form "ssh-ed25519 AAAA…", as in /etc/ssh/ssh_host_*_key.pub on the host, or "SHA256:…".',
    );
  }
  return {
    preferred: [words[0]],
    recorded: nothingToRecord,
    verify: (key) => (key.equals(wanted) ? undefined : pinMismatchError(login, key, fingerprint(wanted))),
  };
}

function checkRsaKeySize(login: EffectiveLoginSettings, key: Buffer): HostError | undefined {
  const { requiredRsaSize } = login.algorithms;
  const bits = rsaBits(key);
  if (bits === undefined || bits >= requiredRsaSize) return undefined;
  return new HostError(
    "algorithms",
    login.host,
    `The RSA host key of ${login.host} (${fingerprint(key)}) has ${bits} bits, but at least ${requiredRsaSize} are required`,
    `A key of this size is insecure. To generate a new one, rename /etc/ssh/ssh_host_rsa_key and run "ssh-keygen -A" on the host. To accept the current key temporarily, set required_rsa_size = ${Math.max(1024, bits)} in the ssh settings of this host.`,
  );
}

function pinMismatchError(login: SshLoginSettings, key: Buffer, wanted: string): HostError {
  return new HostError(
    "host_key_changed",
    login.host,
    `${login.host} presented the host key ${fingerprint(key)}, but host_key is set to ${wanted}`,
    "If the host was reinstalled, verify the new key on the host itself and update host_key. Otherwise, this may be a man-in-the-middle attack.",
  );
}

function changedKeyError(login: SshLoginSettings, key: Buffer, known: readonly KnownHostsEntry[]): HostError {
  const first = known[0]!;
  return new HostError(
    "host_key_changed",
    login.host,
    `${login.host} presented the host key ${fingerprint(key)} (${keyType(key)}), but ${first.file} line ${first.line} lists ${fingerprint(first.key)} (${first.type})`,
    `If the host was reinstalled, verify the new key on the host itself and remove line ${known
      .map((k) => k.line)
      .join(", ")} of ${first.file}. Otherwise, this may be a man-in-the-middle attack.`,
  );
}

function revokedKeyError(
  login: SshLoginSettings,
  key: Buffer,
  by: Pick<KnownHostsEntry, "file" | "line">,
): HostError {
  return new HostError(
    "host_key_changed",
    login.host,
    `${login.host} presented the host key ${fingerprint(key)}, which is revoked in ${by.file} line ${by.line}`,
    "A revoked key is never accepted. Generate a new host key on the host.",
  );
}

function checkCertificateRevocation(
  login: SshLoginSettings,
  certificate: Buffer,
  revocations: readonly RevokedKey[],
): HostError | undefined {
  const keys = parseCertificateKeys(certificate);
  const revocation =
    keys && revocations.find(({ key }) => key.equals(keys.authority) || key.equals(keys.subject));
  if (revocation === undefined) return undefined;
  return new HostError(
    "host_key_changed",
    login.host,
    `The host certificate of ${login.host} is revoked: ${revocation.file} line ${revocation.line} revokes ${fingerprint(revocation.key)}, which is either the host key or the key of its certificate authority`,
    "The key was not recorded. Verify the key on the host itself and set host_key, or replace the host's certificate.",
  );
}

function unknownKeyError(
  login: EffectiveLoginSettings,
  name: string,
  key: Buffer,
  keys: readonly KnownHostsEntry[],
): HostError {
  const file = login.knownHostsFiles[0];
  const authority = findCertificateAuthority(keys, name);
  const add =
    file === undefined
      ? "No known_hosts file is configured. Set known_hosts_file or host_key."
      : [
          `Compare the fingerprint with the output of "ssh-keygen -lf /etc/ssh/ssh_host_${/ed25519|ecdsa/.exec(keyType(key) ?? "")?.[0] ?? "rsa"}_key.pub" on the host, then add this line to ${file}:`,
          `    ${name} ${keyType(key)} ${key.toString("base64")}`,
          login.knownHostsCommandAt === undefined
            ? (login.hostKeyAdvice ?? circuitHostKeyAdvice).alternative
            : `Alternatively, set transport = "openssh", which runs the KnownHostsCommand in ${login.knownHostsCommandAt}. Conn3x does not accept the key automatically, even with accept-new, because that command may return a different key for this host.`,
        ].join("\n");
  return new HostError(
    "host_key_unknown",
    login.host,
    `The host key of ${login.host} is unknown: ${fingerprint(key)} (${keyType(key)})`,
    authority === undefined
      ? add
      : `${authority.file} line ${authority.line} lists a certificate authority for this host, but host certificates require transport = "openssh".\n${add}`,
  );
}

/**
 * Appends a host key to the first `known_hosts` file. The line is written in one call, so that concurrent connections
 * cannot interleave their entries.
 */
async function recordHostKey(login: EffectiveLoginSettings, name: string, key: Buffer): Promise<void> {
  const file = login.knownHostsFiles[0];
  if (file === undefined) return;
  const text = await readFileOrEmpty(login, file);
  const separator = text === "" || text.endsWith("\n") ? "" : "\n";
  const names = login.hashKnownHosts ? hashHostName(name, randomBytes(20)) : name;
  const line = `${names} ${keyType(key)} ${key.toString("base64")}`;
  try {
    // Check write access even for the default known_hosts path. An untrusted configuration could otherwise plant a key
    // for any host name by routing the connection through a jump host that it controls.
    checkConfiguredPath(file, "write");
    makeDirectory(dirname(file), 0o700);
    await appendFile(file, `${separator}${line}\n`, { mode: 0o600 });
  } catch (error) {
    throw new HostError(
      "login_settings",
      login.host,
      `The host key of ${login.host} cannot be recorded in ${file}: ${systemReason(error)}`,
      isBoundaryError(error)
        ? `With -no-exec or -untrusted, keys are recorded only in the configuration directory. Verify the key on the host and add this line yourself:\n    ${line}\nOr set host_key.`
        : systemErrorAdvice(error),
    );
  }
}

/**
 * The parsed `known_hosts` files by path. A file can have a line for every host of a large fleet, so it is only parsed
 * again when its content changes.
 */
const knownHostsCache = new Map<
  string,
  { readonly text: string; readonly keys: readonly KnownHostsEntry[] }
>();

async function readKnownHosts(login: SshLoginSettings, path: string): Promise<readonly KnownHostsEntry[]> {
  const text = await readFileOrEmpty(login, path);
  if (knownHostsCache.get(path)?.text !== text)
    knownHostsCache.set(path, { text, keys: parseKnownHosts(text, path) });
  return knownHostsCache.get(path)!.keys;
}

async function readFileOrEmpty(login: SshLoginSettings, file: string): Promise<string> {
  try {
    return await readText(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw new HostError(
      "login_settings",
      login.host,
      `The known hosts file ${file} cannot be read: ${systemReason(error)}`,
      systemErrorAdvice(error),
    );
  }
}
