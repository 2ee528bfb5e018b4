/** @module Renders the files that a plain `ssh` client needs to reach the lab hosts (ssh_config(5), sshd(8)). */
import { join } from "node:path";

interface HostEntry {
  readonly name: string;
  readonly address: string;
  readonly hostKey: string;
}

/** Renders a known_hosts file that lists each host by name and address. */
export function knownHostsLines(hosts: readonly HostEntry[]): string {
  return hosts.map(({ name, address, hostKey }) => `${name},${address} ${hostKey}\n`).join("");
}

/** Renders an ssh_config file. `directory` is the lab directory, which contains the key and known_hosts. */
export function sshConfig(directory: string, hosts: readonly HostEntry[]): string {
  const each = hosts.map(({ name, address }) => `Host ${name}\n  HostName ${address}\n`);
  const all = [
    "Host *",
    "  User deploy",
    `  IdentityFile ${join(directory, "key")}`,
    "  IdentitiesOnly yes",
    "  IdentityAgent none",
    `  UserKnownHostsFile ${join(directory, "known_hosts")}`,
    "  GlobalKnownHostsFile /dev/null",
    "  StrictHostKeyChecking yes",
    "  BatchMode yes",
    "  ConnectTimeout 10",
  ];
  return `${each.join("")}${all.join("\n")}\n`;
}
