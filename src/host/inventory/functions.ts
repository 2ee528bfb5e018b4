/**
 * @module The provider's functions, `provider::conn3x::NAME`: hosts from files that people have already. The embedded engine and
 * the plugin server both serve this table.
 */
import { homedir } from "node:os";
import { resolve } from "node:path";
import { didYouMean } from "../../diagnostics/nearest.ts";
import { at, type Path } from "../../values/path.ts";
import { fromPlain, isPlainObject, type Plain, type PlainObject, toPlain } from "../../values/plain.ts";
import { dynamicType, stringType, type Type } from "../../values/type.ts";
import type { Value } from "../../values/value.ts";
import { configuredHosts, UnusableFile } from "../ssh/index.ts";
import { ansibleHosts, type HostOptions } from "./ansible/hosts.ts";
import { InventoryError } from "./inventory-error.ts";

export interface ProviderParameter {
  readonly name: string;
  readonly type: Type;
  /** Parts of the argument that no error quotes, so that errors can be shown although they are sensitive. */
  readonly neverQuoted?: readonly Path[];
  /** Markdown. */
  readonly description: string;
}

export interface ProviderFunction {
  readonly name: string;
  /** Markdown; the first sentence is the summary. */
  readonly description: string;
  /** HCL, for the reference. */
  readonly example: string;
  readonly params: readonly ProviderParameter[];
  /** A last parameter that may be left out. */
  readonly variadic?: ProviderParameter;
  /**
   * @param args known, not null, of the parameters' types
   * @param directory that relative paths start from
   * @returns a value for a circuit's `hosts`
   * @throws InventoryError, UnusableFile
   */
  readonly hosts: (args: readonly Plain[], directory: string) => PlainObject;
}

const expandHome = (path: string): string => path.replace(/^~(?=\/|$)/, homedir());

const ansibleInventory: ProviderFunction = {
  name: "ansible_inventory",
  description:
    "The hosts of an Ansible inventory, with their groups and variables. `group_vars` and `host_vars` beside it, and those beside the playbooks, are merged with Ansible's precedence. Connection variables (`ansible_host`, `ansible_user`, `ansible_become` …) become login settings, all others `vars`. Unquoted values that would change as numbers (`0400`, `1.10`, `22:22`) stay strings, unlike in Ansible; `yes` and `no` are booleans in YAML, as in Ansible. What cannot be taken over (plug-ins, scripts, Jinja, login passwords, vaulted values without a password) is an error that names file and line.",
  example: `locals {
  inventory = provider::conn3x::ansible_inventory("inventory/production", { ignore = ["ansible_become_pass"] })
  web       = { for name, host in local.inventory : name => host if contains(host.groups, "web") }
}`,
  params: [
    {
      name: "path",
      type: stringType,
      description: "An INI, YAML or JSON inventory, or a directory of them.",
    },
  ],
  variadic: {
    name: "options",
    type: dynamicType,
    // An object has attributes, a map keys.
    neverQuoted: [at("vault_password"), at({ key: "vault_password" })],
    description:
      "An object. `ignore`: names of variables to leave out, with `*` and `?`. `playbook_dir`: where the playbooks are, by default the root module's directory. `skip_vaulted`: whether vaulted files and values are left out. `vault_password`: decrypts them; take it from a sensitive variable, which makes the whole result sensitive. `hosts` cannot be that: take them from a call with `skip_vaulted`, and secrets from a second one with the password, as `local.vaulted[host.name].vars.NAME`.",
  },
  hosts: ([path, ...options], directory) =>
    ansibleHosts(expandHome(String(path)), directory, hostOptions(options)),
};

const sshConfigHosts: ProviderFunction = {
  name: "ssh_config_hosts",
  description:
    "The hosts that an `ssh_config` file names in `Host` lines, included files too. Each has its name as `address` and the file as `ssh_config_file`, so that it is reached exactly as `ssh -F FILE NAME` reaches it.",
  example: `locals {
  web = provider::conn3x::ssh_config_hosts("~/.ssh/config", "web*,!web-old")
}`,
  params: [
    { name: "path", type: stringType, description: "The file." },
    {
      name: "pattern",
      type: stringType,
      description:
        "Patterns as in ssh_config(5), separated by commas or spaces: `*`, `?`, and `!` to exclude.",
    },
  ],
  hosts([path, pattern], directory) {
    const file = resolve(directory, expandHome(String(path)));
    const names = configuredHosts(file, String(pattern).split(/[\s,]+/), homedir());
    // The path as it was written: it is stored, and an absolute one would differ from checkout to checkout.
    return Object.fromEntries(names.map((name) => [name, { address: name, ssh_config_file: String(path) }]));
  },
};

export const providerFunctions: readonly ProviderFunction[] = [ansibleInventory, sshConfigHosts];

/** @returns the result, or why there is none: a clause without a full stop */
export function callProviderFunction(
  { hosts }: ProviderFunction,
  args: readonly Value[],
  directory: string,
): Value | { readonly error: string } {
  try {
    return fromPlain(hosts(args.map(toPlain), directory), dynamicType);
  } catch (error) {
    if (error instanceof InventoryError || error instanceof UnusableFile) return { error: error.message };
    throw error;
  }
}

function hostOptions([options = {}, ...more]: readonly Plain[]): HostOptions {
  if (!isPlainObject(options) || more.length > 0)
    throw new InventoryError('the options must be one object, such as { ignore = ["name"] }');
  const names = ["ignore", "playbook_dir", "skip_vaulted", "vault_password"];
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new InventoryError(
      `there is no option "${unknown}".${didYouMean(unknown, names)} The options are ${names.join(", ")}`,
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
