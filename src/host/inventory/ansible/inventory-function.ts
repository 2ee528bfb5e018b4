/** @module Defines the provider function `ansible_inventory`. */

import { didYouMean } from "../../../diagnostics/suggestions.ts";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { isCheckoutUntrusted } from "../../../platform/files/file-access-boundary.ts";
import { at } from "../../../values/path.ts";
import { isPlainObject, type PlainObject } from "../../../values/plain-data.ts";
import { dynamicType, stringType } from "../../../values/type.ts";
import { isUnknown, Unknown, unknownValue } from "../../../values/value.ts";
import { InventoryError } from "../inventory-error.ts";
import type { ProviderFunction } from "../provider-function.ts";
import { toLayout } from "./host-value.ts";
import { type InventoryConversionOptions, readAnsibleHosts } from "./hosts.ts";

export const inventoryFunction: ProviderFunction = {
  name: "ansible_inventory",
  description:
    "Returns the hosts of an Ansible inventory with their groups and variables. The `group_vars` and `host_vars` directories next to the inventory and next to the playbooks are merged using Ansible's precedence rules. Connection variables such as `ansible_host`, `ansible_user` and `ansible_become` are converted to login settings, and all other variables are returned in `vars`. Jinja in variables is evaluated with native types. A value that needs facts or role variables, or is invalid, becomes a `conn3x_unevaluated` object, which the Jinja functions evaluate when they use it. Unlike Ansible, Conn3x keeps unquoted values such as `0400`, `1.10` and `22:22` as strings in HCL, because converting them to numbers would alter them. As in Ansible, `yes` and `no` are booleans in YAML. A file with the JSON of `ansible-inventory --list` is also accepted, but using a value with Jinja from it is an error unless `trusted` is true. For inventory plug-ins and inventory scripts, use the data source `conn3x_inventory`.\n\nData that is encrypted with Ansible Vault, and login secrets such as `ansible_become_pass`, require the `vault_password` option. In a circuit file, only the values that are derived from them are sensitive. In a `.tf` file, OpenTofu and Terraform copy the sensitivity of the password to the whole result. The other options are:\n\n- `ignore` lists the variables to leave out, with the wildcards `*` and `?`.\n- `defer` lists, in the same way, the variables that a step overrides, so that the values which use them stay unevaluated.\n- `playbook_dir` is the directory of the playbooks, and defaults to the root module's.\n- `skip_vaulted = true` skips encrypted data if there is no password.",
  example: `variable "vault_password" {
  type      = string
  default   = null
  sensitive = true
  ephemeral = true
}

locals {
  inventory = provider::conn3x::ansible_inventory("inventory/production", { vault_password = var.vault_password })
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
    absorbsMarks: true,
    allowUnknown: "inside",
    description:
      "An object with any of the options `ignore`, `defer`, `playbook_dir`, `vault_password`, `skip_vaulted` and `trusted`.",
  },
  callWithMarks([path, options = {}, ...more], directory, decrypts, advice) {
    if (!isPlainObject(options) || more.length > 0)
      throw new InventoryError('the options must be a single object, such as { ignore = ["name"] }');
    // Only the compiler sets `conn3x_layout`.
    const { conn3x_layout: needsLayout, ...given } = options;
    const { vault_password: _, ...others } = given;
    if (
      Object.values(others)
        .flat()
        .some((value) => value instanceof Unknown)
    )
      return unknownValue(dynamicType);
    const parsed = parseOptions(given, decrypts && !isCheckoutUntrusted());
    const hosts = readAnsibleHosts(expandHome(String(path)), directory, { ...parsed, advice });
    return needsLayout && !isUnknown(hosts) ? toLayout(hosts) : hosts;
  },
};

function parseOptions(options: PlainObject, decrypts: boolean): InventoryConversionOptions {
  const names = ["defer", "ignore", "playbook_dir", "skip_vaulted", "trusted", "vault_password"];
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new InventoryError(
      `unsupported option "${unknown}".${didYouMean(unknown, names)} The supported options are ${names.join(", ")}`,
    );
  const readPatterns = (name: string): readonly string[] => {
    const patterns = options[name] ?? [];
    if (Array.isArray(patterns) && patterns.every((pattern) => typeof pattern === "string")) return patterns;
    throw new InventoryError(`${name} must be a list of strings`);
  };
  const readFlag = (name: string): boolean => {
    const flag = options[name] ?? false;
    if (typeof flag === "boolean") return flag;
    throw new InventoryError(`${name} must be true or false`);
  };
  const playbookDirectory = options.playbook_dir ?? ".";
  const password = options.vault_password ?? undefined;
  if (typeof playbookDirectory !== "string") throw new InventoryError("playbook_dir must be a string");
  if (password !== undefined && typeof password !== "string" && !(password instanceof Unknown))
    throw new InventoryError("vault_password must be a string");
  // A variable that defaults to null must not make `validate` fail, which needs no password.
  const isPreview = Object.hasOwn(options, "vault_password") && (!decrypts || password instanceof Unknown);
  return {
    ignore: readPatterns("ignore"),
    defer: readPatterns("defer"),
    playbookDirectory: expandHome(playbookDirectory),
    skipVaulted: readFlag("skip_vaulted"),
    isTrusted: readFlag("trusted"),
    isPreview,
    vaultPassword: isPreview ? undefined : (password as string | undefined),
  };
}
