/** @module Merges `ssh` blocks into the settings of a login. */

import { isPlainObject, type Plain, toPlain } from "../../values/plain.ts";
import { Unknown, type Value } from "../../values/value.ts";
import type { Bastion, Login, PartialLogin } from "../ssh/index.ts";
import { isJumpPathSetting, jumpHostSecretName, jumpPathSettings } from "./jump-path.ts";

/** The reason why a login cannot be determined. `problem` consists of complete sentences. */
export interface NoLogin {
  readonly problem: string;
  /** Whether the cause is a value that is known only after apply. */
  readonly unknown: boolean;
}

/**
 * Merges `ssh` blocks into one login, or returns a problem if the address is missing or a setting is still unknown.
 *
 * @param blocks `ssh` blocks or maps of their settings. Later ones override earlier ones, and null values are skipped.
 */
export function loginSettings(...blocks: readonly (Value | undefined)[]): PartialLogin | NoLogin {
  const settings = new Map<string, Plain>();
  for (const block of blocks) {
    const plain = block === undefined ? null : toPlain(block);
    if (!isPlainObject(plain)) continue;
    const set = Object.entries(plain).filter(([, value]) => isSet(value));
    // A block that has any jump path setting replaces the whole jump path of the outer blocks.
    if (set.some(([name]) => isJumpPathSetting(name)))
      for (const name of jumpPathSettings) settings.delete(name);
    for (const [name, value] of set) settings.set(name, value);
  }
  const jumpHosts = bastionsIn(settings);
  if (
    [...settings.values(), ...jumpHosts.flatMap((jumpHost) => [...jumpHost.values()])].some(isUnknownPlain)
  ) {
    return {
      problem:
        "Conn3x cannot connect to the host yet, because a setting in the ssh block is known only after apply.",
      unknown: true,
    };
  }
  const address = text(settings, "address");
  if (address === undefined) {
    return {
      problem:
        "No address is set in the ssh block of the resource or the provider. Set address to a host name or IP address.",
      unknown: false,
    };
  }
  const port = number(settings, "port");
  return {
    host: labelOf(address, port),
    address,
    ...ofOneHost(settings),
    sshConfigFile: text(settings, "ssh_config_file"),
    proxyJump: text(settings, "proxy_jump"),
    proxyCommand: text(settings, "proxy_command"),
    ...(jumpHosts.length > 0 && { bastions: jumpHosts.map(bastionOf) }),
    connectTimeout: number(settings, "connect_timeout"),
    retries: number(settings, "retries"),
    commandTimeout: number(settings, "command_timeout"),
    keepalive: number(settings, "keepalive"),
    become: flag(settings, "become"),
    becomeUser: text(settings, "become_user"),
    becomeMethod: text(settings, "become_method") as Login["becomeMethod"] | undefined,
    becomePassword: text(settings, "become_password"),
    transport: text(settings, "transport") as Login["transport"] | undefined,
  };
}

/** Checks whether a setting has a value. An omitted nested block is represented as an empty list. */
const isSet = (value: Plain): boolean => value !== null && !(Array.isArray(value) && value.length === 0);

const isUnknownPlain = (value: Plain): boolean => value instanceof Unknown;

/** Reads the settings that apply to both the target host and jump hosts. */
const ofOneHost = (settings: Settings) => ({
  port: number(settings, "port"),
  user: text(settings, "user"),
  privateKey: text(settings, "private_key"),
  passphrase: text(settings, "passphrase"),
  password: text(settings, "password"),
  privateKeyFile: text(settings, "private_key_file"),
  certificateFile: text(settings, "certificate_file"),
  agent: flag(settings, "agent"),
  identitiesOnly: flag(settings, "identities_only"),
  hostKey: text(settings, "host_key"),
  knownHostsFile: text(settings, "known_hosts_file"),
  hostKeyChecking: text(settings, "host_key_checking") as Login["hostKeyChecking"] | undefined,
  hostKeyAlgorithms: text(settings, "host_key_algorithms"),
  kexAlgorithms: text(settings, "kex_algorithms"),
  ciphers: text(settings, "ciphers"),
  macs: text(settings, "macs"),
  pubkeyAcceptedAlgorithms: text(settings, "pubkey_accepted_algorithms"),
  requiredRsaSize: number(settings, "required_rsa_size"),
});

/** Returns the settings of each jump host, merged with its secrets from keys such as `bastion/0/password`. */
function bastionsIn(settings: Settings): readonly Settings[] {
  const blocks = settings.get("bastion");
  if (!Array.isArray(blocks)) return [];
  return blocks.map((block: Plain, index) => {
    const prefix = jumpHostSecretName(index, "");
    const apart = [...settings].filter(([name]) => name.startsWith(prefix));
    const own = isPlainObject(block) ? Object.entries(block).filter(([, value]) => isSet(value)) : [];
    return new Map([...apart.map(([name, value]) => [name.slice(prefix.length), value] as const), ...own]);
  });
}

function bastionOf(settings: Settings): Bastion {
  const given = Object.entries({ address: text(settings, "address")!, ...ofOneHost(settings) });
  return Object.fromEntries(given.filter(([, value]) => value !== undefined)) as unknown as Bastion;
}

/**
 * Formats the name of a host for messages. A non-default port is included, because several hosts may share an address.
 */
const labelOf = (address: string, port = 22): string => {
  if (port === 22) return address;
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
};

type Settings = ReadonlyMap<string, Plain>;

const text = (settings: Settings, name: string): string | undefined => {
  const value = settings.get(name);
  return typeof value === "string" ? value : undefined;
};

const number = (settings: Settings, name: string): number | undefined => {
  const value = settings.get(name);
  return typeof value === "number" ? value : undefined;
};

const flag = (settings: Settings, name: string): boolean | undefined => {
  const value = settings.get(name);
  return typeof value === "boolean" ? value : undefined;
};
