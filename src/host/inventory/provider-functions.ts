/**
 * @module Defines the provider functions (`provider::conn3x::NAME`), which read hosts from existing Ansible inventories
 * and `ssh_config` files, decrypt files, or render Jinja
 * templates. Both the embedded engine and the plugin server use these definitions.
 */

import { homedir } from "node:os";
import { resolve } from "node:path";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { DecryptionError, decryptionFunctions } from "../../lang/decryption/index.ts";
import { JinjaError } from "../../lang/jinja/index.ts";
import { at } from "../../values/path.ts";
import { fromPlain, isPlainObject, type Plain, toPlain } from "../../values/plain-data.ts";
import { dynamicType, stringType } from "../../values/type.ts";
import type { Value } from "../../values/value.ts";
import { listConfiguredHosts, SshConfigError } from "../ssh/index.ts";
import { type InventoryConversionOptions, readAnsibleHosts } from "./ansible/hosts.ts";
import { InventoryError } from "./inventory-error.ts";
import { jinjaFunctions } from "./jinja-functions.ts";
import type { ProviderFunction } from "./provider-function.ts";

const expandHome = (path: string): string => path.replace(/^~(?=\/|$)/, homedir());

const ansibleInventory: ProviderFunction = {
  name: "ansible_inventory",
  description:
    "Returns the hosts of an Ansible inventory with their groups and variables. The `group_vars` and `host_vars` directories next to the inventory and next to the playbooks are merged using Ansible's precedence rules. Connection variables such as `ansible_host`, `ansible_user` and `ansible_become` are converted to login settings, and all other variables are returned in `vars`. Unlike Ansible, Conn3x keeps unquoted values such as `0400`, `1.10` and `22:22` as strings, because converting them to numbers would alter them. As in Ansible, `yes` and `no` are booleans in YAML. Inventory plug-ins, inventory scripts, Jinja templates and login passwords are not supported and cause an error. Values that are encrypted with Ansible Vault require the `vault_password` option.",
  example: `locals {
  inventory = provider::conn3x::ansible_inventory("inventory/production", { ignore = ["ansible_become_pass"] })
  web       = { for name, host in local.inventory : name => host if contains(host.groups, "web") }
}`,
  params: [
    {
      name: "path",
      type: stringType,
      description:
        "The path of an INI, YAML or JSON inventory file, or of a directory that contains such files.",
    },
  ],
  variadic: {
    name: "options",
    type: dynamicType,
    // The options argument can be an object or a map, so the password is listed both as an attribute and as a map key.
    neverQuoted: [at("vault_password"), at({ key: "vault_password" })],
    description:
      "An object with optional attributes. `ignore` lists the names of variables to skip, and supports the wildcards `*` and `?`. `playbook_dir` is the directory that contains the playbooks, and defaults to the root module's directory. If `skip_vaulted` is true, files and values that are encrypted with Ansible Vault are skipped. To decrypt them instead, set `vault_password` from a sensitive variable. This makes the whole result sensitive, so it cannot be used as a circuit's `hosts`. In that case, call the function twice: once with `skip_vaulted` to get the hosts, and once with `vault_password` to get the secrets. If you store the second result in `local.vaulted`, you can reference a secret as `local.vaulted[host.name].vars.NAME`.",
  },
  call: ([path, ...options], directory) =>
    readAnsibleHosts(expandHome(String(path)), directory, parseHostOptions(options)),
};

const sshConfigHosts: ProviderFunction = {
  name: "ssh_config_hosts",
  description:
    "Returns the hosts that are listed in the `Host` lines of an `ssh_config` file and the files that it includes. For each host, `address` is the name from the `Host` line and `ssh_config_file` is the path of the file. Conn3x therefore connects in the same way as `ssh -F FILE NAME`.",
  example: `locals {
  web = provider::conn3x::ssh_config_hosts("~/.ssh/config", "web*,!web-old")
}`,
  params: [
    { name: "path", type: stringType, description: "The path of the `ssh_config` file." },
    {
      name: "pattern",
      type: stringType,
      description:
        "The host patterns to match, separated by commas or spaces. As in ssh_config(5), `*` and `?` are wildcards, and a leading `!` excludes hosts.",
    },
  ],
  call([path, pattern], directory) {
    const file = resolve(directory, expandHome(String(path)));
    const names = listConfiguredHosts(file, String(pattern).split(/[\s,]+/), homedir());
    // The path is stored in the state, so it is kept as configured. An absolute path would differ between checkouts.
    return Object.fromEntries(names.map((name) => [name, { address: name, ssh_config_file: String(path) }]));
  },
};

export const providerFunctions: readonly ProviderFunction[] = [
  ansibleInventory,
  sshConfigHosts,
  ...decryptionFunctions,
  ...jinjaFunctions,
];

/**
 * Calls a provider function. Returns its result, or an error message without a final period.
 *
 * @param decrypts whether to decrypt files. Otherwise, their secrets are unknown values.
 */
export function callProviderFunction(
  { call, preview = call }: ProviderFunction,
  args: readonly Value[],
  directory: string,
  decrypts: boolean,
): Value | { readonly error: string } {
  try {
    return fromPlain((decrypts ? call : preview)(args.map(toPlain), directory), dynamicType);
  } catch (error) {
    if (error instanceof JinjaError) return { error: error.message.replace(/\.$/, "") };
    if (
      error instanceof InventoryError ||
      error instanceof SshConfigError ||
      error instanceof DecryptionError
    )
      return { error: error.message };
    throw error;
  }
}

function parseHostOptions([options = {}, ...more]: readonly Plain[]): InventoryConversionOptions {
  if (!isPlainObject(options) || more.length > 0)
    throw new InventoryError('the options must be a single object, such as { ignore = ["name"] }');
  const names = ["ignore", "playbook_dir", "skip_vaulted", "vault_password"];
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new InventoryError(
      `unsupported option "${unknown}".${didYouMean(unknown, names)} The supported options are ${names.join(", ")}`,
    );
  const ignore = options.ignore ?? [];
  const playbookDirectory = options.playbook_dir ?? ".";
  const skipVaulted = options.skip_vaulted ?? false;
  const vaultPassword = options.vault_password ?? undefined;
  if (!Array.isArray(ignore) || ignore.some((name) => typeof name !== "string"))
    throw new InventoryError("ignore must be a list of strings");
  if (typeof playbookDirectory !== "string") throw new InventoryError("playbook_dir must be a string");
  if (typeof skipVaulted !== "boolean") throw new InventoryError("skip_vaulted must be true or false");
  if (vaultPassword !== undefined && typeof vaultPassword !== "string")
    throw new InventoryError("vault_password must be a string");
  return { ignore, playbookDirectory: expandHome(playbookDirectory), skipVaulted, vaultPassword };
}
