/** @module Describes a hand-written configuration of plain resources and published modules, and renders it as HCL. */
import { hash } from "node:crypto";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";

export interface Machine {
  /** The key in `local.machines`, which stays the same when the machine is replaced. */
  readonly name: string;
  host: LabHost;
  hostId: string | undefined;
}

/** The names of the objects that each type of block can declare. All machines share them. */
export const objectNames = {
  file: ["/etc/story-a.conf", "/etc/story-b.conf", "/etc/story-c.conf"],
  authorized_key: ["key-a", "key-b", "key-c"],
  user: ["user-a", "user-b"],
  sudoers: ["sudo-a", "sudo-b"],
  firewall_rule: ["18001", "18002"],
  accounts: ["person-a", "person-b", "person-c"],
  firewall: ["19001", "19002", "19003"],
} as const;

export type BlockType = keyof typeof objectNames;

/** One instance of a resource, or one host of a module. */
export interface Instance {
  /** The `for_each` key, or the name of the host in a module. */
  readonly key: string;
  readonly machine: Machine;
  /** A key list and a module can have several objects. All hosts of a module have the same ones. */
  objects: readonly string[];
}

/** A `resource` or `module` block. */
export interface Block {
  name: string;
  readonly type: BlockType;
  /** Whether a resource has `count`, and therefore at most one instance, instead of `for_each`. */
  readonly usesCount: boolean;
  readonly createsFirst: boolean;
  readonly dependsOn: Block | undefined;
  instances: readonly Instance[];
}

export interface Configuration {
  readonly machines: readonly Machine[];
  blocks: readonly Block[];
}

export const isModule = (type: BlockType): boolean => type === "accounts" || type === "firewall";

export const formatAddress = ({ type, name }: Pick<Block, "type" | "name">): string =>
  `${isModule(type) ? "module" : `conn3x_${type}`}.${name}`;

/** Returns a well-formed Ed25519 public key whose comment is the name. */
export function formatPublicKey(name: string): string {
  const header = Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20");
  const blob = Buffer.concat([header, hash("sha256", name, "buffer")]);
  return `ssh-ed25519 ${blob.toString("base64")} ${name}`;
}

/** Renders the configuration as the content of `main.tf`. */
export function renderConfiguration({ machines, blocks }: Configuration, lab: Lab): string {
  const logins = machines.map(({ name, host, hostId }) => [name, { address: host.address, host_id: hostId }]);
  return `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
provider "conn3x" {
  ssh {
    user             = "deploy"
    become           = true
    agent            = false
    private_key_file = "${lab.keyFile}"
    known_hosts_file = "${lab.knownHostsFile}"
  }
}
locals {
  machines = ${JSON.stringify(Object.fromEntries(logins))}
}
${blocks.map((block) => renderBlock(block, blocks)).join("")}`;
}

function renderBlock(block: Block, blocks: readonly Block[]): string {
  const { type, name, dependsOn } = block;
  const lines = [
    ...(isModule(type) ? listModuleArguments(block) : listResourceArguments(block)),
    ...(dependsOn && blocks.includes(dependsOn) ? [`depends_on = [${formatAddress(dependsOn)}]`] : []),
  ];
  return `${isModule(type) ? "module" : `resource "conn3x_${type}"`} "${name}" {\n  ${lines.join("\n  ")}\n}\n`;
}

function listModuleArguments({ type, instances }: Block): readonly string[] {
  const objects = instances[0]?.objects ?? [];
  const people = objects.map((name) => [name, { keys: [formatPublicKey(name)], sudo: "passwordless" }]);
  return [
    `source = "./modules/${type}"`,
    `hosts = { ${instances.map(({ key, machine }) => `${key} = local.machines.${machine.name}`).join(", ")} }`,
    type === "accounts"
      ? `people = ${JSON.stringify(Object.fromEntries(people))}`
      : `allow = ${JSON.stringify({ application: { ports: objects, from: ["anywhere"] } })}`,
  ];
}

function listResourceArguments({ type, instances, usesCount, createsFirst }: Block): readonly string[] {
  const items = instances.map(({ key, machine, objects }) => {
    const value = (type === "authorized_key" ? objects.map(formatPublicKey) : objects).join("\n");
    return [key, { machine: machine.name, value }] as const;
  });
  const item = usesCount ? `${JSON.stringify(items.map(([, one]) => one))}[count.index]` : "each.value";
  const settings: Partial<Record<BlockType, readonly string[]>> = {
    file: [`path = ${item}.value`, 'content = "managed\\n"'],
    authorized_key: ['user = "plain"', `key = ${item}.value`],
    user: [`name = ${item}.value`, 'on_remove = "delete"'],
    sudoers: [`name = ${item}.value`, 'users = ["plain"]', `commands = ["/usr/bin/\${${item}.value}"]`],
    firewall_rule: ['backend = "nftables"', `port = ${item}.value`, 'protocol = "tcp"'],
  };
  return [
    usesCount ? `count = ${items.length}` : `for_each = ${JSON.stringify(Object.fromEntries(items))}`,
    // An index into an empty tuple is an error even if there is no instance.
    ...[`ssh = local.machines[${item}.machine]`, ...settings[type]!].map((line) =>
      line.replace("[][count.index]", '[{ machine = "m1", value = "1" }][count.index]'),
    ),
    ...(createsFirst ? ["lifecycle { create_before_destroy = true }"] : []),
  ];
}
