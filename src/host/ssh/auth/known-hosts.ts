/**
 * @module Parses `known_hosts` files like OpenSSH (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT") and checks host keys against
 * them. This module performs no I/O.
 */
import { canonicalHostName } from "../../shell/known-hosts-name.ts";
import { isHashOf, isTypeOfKey, keyType } from "../../shell/ssh-keys.ts";
import { matchesPatterns } from "../config/patterns.ts";
import { toPlainKey } from "./certificate.ts";

/** One key entry in a `known_hosts` file. */
export interface KnownHostsEntry {
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  readonly marker?: "revoked" | "cert-authority";
  /** The hosts that the entry applies to: either one hashed host name, or a list of normalised names and patterns. */
  readonly hosts: string | readonly string[];
  readonly type: string;
  /** The key in SSH wire form (RFC 4253, 6.6). */
  readonly key: Buffer;
}

/** The result of checking a host key against the `known_hosts` entries. */
export type HostKeyVerdict =
  | { readonly kind: "known" }
  | { readonly kind: "unknown" }
  /**
   * The host presented a key that differs from its `known_hosts` entries. `known` lists those entries, starting with
   * any of the same key type.
   */
  | { readonly kind: "changed"; readonly known: readonly KnownHostsEntry[] }
  | { readonly kind: "revoked"; readonly by: KnownHostsEntry };

/** Parses the content of a `known_hosts` file. Malformed lines are skipped, as in OpenSSH. */
export function parseKnownHosts(text: string, file: string): readonly KnownHostsEntry[] {
  return text.split("\n").flatMap((raw, index): KnownHostsEntry[] => {
    const fields = raw.trim().split(/[ \t]+/);
    if (fields[0] === "" || fields[0]!.startsWith("#")) return [];
    const marker = fields[0]!.startsWith("@") ? fields.shift()!.slice(1) : undefined;
    if (marker !== undefined && marker !== "revoked" && marker !== "cert-authority") return [];
    const [hosts, type, encoded] = fields;
    if (!hosts || !type || !encoded) return [];
    const key = Buffer.from(encoded, "base64");
    if (!isTypeOfKey(type, key)) return [];
    return [
      {
        file,
        line: index + 1,
        ...(marker && { marker }),
        hosts: hosts.startsWith("|1|") ? hosts : hosts.split(",").map(canonicalPattern),
        type: keyType(key),
        key: marker === "revoked" ? toPlainKey(key) : key,
      },
    ];
  });
}

const canonicalPattern = (pattern: string): string =>
  pattern.startsWith("!") ? `!${canonicalHostName(pattern.slice(1))}` : canonicalHostName(pattern);

/** Returns the name of a host in `known_hosts`: the bare name for port 22, and `[name]:port` for other ports. */
export function lookupName(address: string, port: number): string {
  const name = canonicalHostName(address);
  return port === 22 ? name : `[${name}]:${port}`;
}

/** Returns the `known_hosts` entries that apply to the host `name`. */
export function findHostEntries(keys: readonly KnownHostsEntry[], name: string): readonly KnownHostsEntry[] {
  const canonical = canonicalHostName(name);
  return keys.filter(({ hosts }) =>
    typeof hosts === "string" ? isHashOf(hosts, name) : matchesPatterns(hosts, canonical),
  );
}

/** Determines whether `key` is known, unknown, changed or revoked for the host `name` (see {@link lookupName}). */
export function classifyHostKey(keys: readonly KnownHostsEntry[], name: string, key: Buffer): HostKeyVerdict {
  const ofHost = findHostEntries(keys, name);
  const revoked = ofHost.find((known) => known.marker === "revoked" && known.key.equals(key));
  if (revoked) return { kind: "revoked", by: revoked };
  const plain = ofHost.filter((known) => known.marker === undefined);
  if (plain.some((known) => known.key.equals(key))) return { kind: "known" };
  if (plain.length === 0) return { kind: "unknown" };
  const type = keyType(key);
  const sameFirst = [...plain.filter((k) => k.type === type), ...plain.filter((k) => k.type !== type)];
  return { kind: "changed", known: sameFirst };
}

/** Returns the types of the keys that are recorded for the host `name`, so that the client can request them first. */
export function knownKeyTypes(keys: readonly KnownHostsEntry[], name: string): readonly string[] {
  const plain = findHostEntries(keys, name).filter((known) => known.marker === undefined);
  return [...new Set(plain.map((known) => known.type))];
}

/** Returns the first `@cert-authority` entry that applies to the host `name`. */
export function findCertificateAuthority(
  keys: readonly KnownHostsEntry[],
  name: string,
): KnownHostsEntry | undefined {
  return findHostEntries(keys, name).find((known) => known.marker === "cert-authority");
}
