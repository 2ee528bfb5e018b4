/** @module Collects the variables that Jinja can read for one host of an inventory, including the special variables. */
import { isIP } from "node:net";
import { dirname, resolve } from "node:path";
import type { HostOrGroup, InventoryVariablesByName } from "./inventory.ts";
import type { InventorySource } from "./inventory-files.ts";
import { type InventoryValue, splitLocation } from "./inventory-value.ts";

/** The variables of one host. */
export class InventoryHost {
  readonly name: string;
  /** The sorted names of the host's groups, without `all`. */
  readonly groupNames: readonly string[];
  /** The variables that the inventory defines. */
  readonly variables: InventoryVariablesByName;
  /** Whether an encrypted file was not read, which may define or override any variable. */
  readonly hasSkippedFile: boolean;
  readonly #special: ReadonlyMap<string, InventoryValue>;

  /**
   * @param groups the value of the variable `groups`
   * @param directory the base directory for relative paths
   */
  constructor(host: HostOrGroup, files: InventorySource, groups: InventoryValue, directory: string) {
    const own = files.inventory.listGroups(host);
    const source = resolve(directory, splitLocation(host.location).file);
    this.name = host.name;
    this.groupNames = own
      .map(({ name }) => name)
      .filter((name) => name !== "all")
      .sort();
    this.variables = mergeVariables(files, host, own);
    this.hasSkippedFile =
      files.hasSkippedSource ||
      files.hasSkippedVariables("group_vars", own) ||
      files.hasSkippedVariables("host_vars", [host]);
    this.#special = new Map<string, InventoryValue>([
      ["inventory_hostname", host.name],
      ["inventory_hostname_short", isIP(host.name) ? host.name : host.name.split(".")[0]!],
      ["inventory_file", source],
      ["inventory_dir", dirname(source)],
      ["playbook_dir", files.playbookDirectory],
      ["group_names", this.groupNames],
      ["groups", groups],
    ]);
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  get(name: string): InventoryValue | undefined {
    return this.#special.get(name) ?? this.variables.get(name)?.value;
  }

  /** Returns a key that is identical for all hosts on which the name has the same definition. */
  getDefinition(name: string): unknown {
    if (name === "group_names") return this.groupNames.join();
    const value = this.get(name);
    return value === undefined && this.hasSkippedFile ? mayBeEncrypted : value;
  }
}

const mayBeEncrypted = Symbol("may be encrypted");

/**
 * Merges the variables of a host in Ansible's order of increasing precedence: inventory groups, `group_vars`, the
 * inventory host and `host_vars`. Values are replaced, not deep-merged.
 */
function mergeVariables(
  files: InventorySource,
  host: HostOrGroup,
  groups: readonly HostOrGroup[],
): InventoryVariablesByName {
  return new Map([
    ...groups
      .flatMap(({ variables }) => [...variables])
      .filter(([name]) => name !== "ansible_group_priority"),
    // The first group is always "all". It is loaded separately so that every other group overrides it, even if its
    // variables come from the playbook directory.
    ...files.variables("group_vars", groups.slice(0, 1)),
    ...files.variables("group_vars", groups.slice(1)),
    ...host.variables,
    ...files.variables("host_vars", [host]),
  ]);
}
