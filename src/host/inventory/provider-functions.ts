/**
 * @module Defines the provider functions (`provider::conn3x::NAME`), which read hosts from existing Ansible inventories
 * and `ssh_config` files, decrypt files, render Jinja templates, split command lines, or check compiled files.
 * Both the embedded engine and the plugin server use these definitions.
 */

import { homedir } from "node:os";
import { resolve } from "node:path";
import { JinjaError } from "../../lang/jinja/index.ts";
import { expandHome } from "../../platform/files/expand-home.ts";
import { DecryptionError, decryptionFunctions } from "../../secrets/index.ts";
import { fromPlain, toPlain } from "../../values/plain-data.ts";
import { dynamicType, stringType } from "../../values/type.ts";
import { containsForgery, unevaluatedKey } from "../../values/unevaluated-value.ts";
import type { Value } from "../../values/value.ts";
import { listConfiguredHosts, SshConfigError } from "../ssh/index.ts";
import { inventoryFunction } from "./ansible/inventory-function.ts";
import { splitShellWords } from "./ansible/split-shell-words.ts";
import { CompiledFileError, checkCompiled } from "./check-compiled.ts";
import type { InventoryAdvice } from "./inventory-advice.ts";
import { InventoryError } from "./inventory-error.ts";
import { jinjaFunctions } from "./jinja-functions.ts";
import type { ProviderFunction } from "./provider-function.ts";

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

const splitArguments: ProviderFunction = {
  name: "split_arguments",
  description:
    "Splits a command line into a list for the `argv` setting, as Ansible's `command` module does. White space separates the arguments, unless quotes or a backslash protect it. No other character is special. An unclosed quote is an error.",
  example: `locals {
  argv = provider::conn3x::split_arguments("ssh-keygen -N '' -C 'deploy key'")
}`,
  params: [{ name: "line", type: stringType, description: "The command line." }],
  call: ([line]) => splitShellWords(String(line), "invalid command line", { comments: false }),
};

export const providerFunctions: readonly ProviderFunction[] = [
  inventoryFunction,
  sshConfigHosts,
  ...decryptionFunctions,
  ...jinjaFunctions,
  splitArguments,
  checkCompiled,
];

/**
 * Calls a provider function. Returns its result, or an error message without a final period.
 *
 * @param decrypts whether to decrypt files. Otherwise, their secrets are unknown values.
 */
export function callProviderFunction(
  { call, preview = call, callWithMarks, checkTemplate }: ProviderFunction,
  args: readonly Value[],
  directory: string,
  decrypts: boolean,
  advice?: InventoryAdvice,
): Value | { readonly error: string } {
  if (checkTemplate !== undefined && args.some(containsForgery))
    return {
      error: `an argument has an attribute "${unevaluatedKey}" that does not come from ansible_inventory. If it is decoded data from a host, that host may be compromised. Pass only the attributes that the template needs`,
    };
  try {
    if (callWithMarks !== undefined) return callWithMarks(args.map(toPlain), directory, decrypts, advice);
    return fromPlain((decrypts ? call : preview)?.(args.map(toPlain), directory), dynamicType);
  } catch (error) {
    if (error instanceof JinjaError) return { error: error.message.replace(/\.$/, "") };
    if (
      error instanceof InventoryError ||
      error instanceof CompiledFileError ||
      error instanceof SshConfigError ||
      error instanceof DecryptionError
    )
      return { error: error.message };
    throw error;
  }
}
