/** @module Parses inventories in the format of Ansible's `yaml` plug-in. */
import { inventoryErrorAt } from "../inventory-error.ts";
import type { HostOrGroup, Inventory } from "./inventory.ts";
import type { UnconvertedYamlNode, YamlFile } from "./yaml-file.ts";

export const exportAdvice =
  'Use a conn3x_inventory data source with command = ["ansible-inventory", "-i", "FILE", "--list"] instead';

/**
 * Adds the hosts and groups of a YAML inventory file to `inventory`.
 *
 * @throws InventoryError if the file is invalid or configures an inventory plug-in
 */
export function addYamlInventory(inventory: Inventory, file: YamlFile): void {
  const groups = file.entries(file.root);
  const plugin = groups.get("plugin");
  if (plugin !== undefined)
    throw inventoryErrorAt(plugin.location, `this function does not run inventory plug-ins. ${exportAdvice}`);
  for (const [name, entry] of groups) addGroup(inventory, file, name, entry);
}

function addGroup(
  inventory: Inventory,
  file: YamlFile,
  name: string,
  entry: UnconvertedYamlNode,
): HostOrGroup {
  const group = inventory.group(name, entry.location);
  for (const [key, section] of file.entries(entry)) {
    if (key === "vars") for (const variable of file.variables(section)) group.variables.set(...variable);
    else if (key === "hosts")
      for (const [pattern, host] of members(file, section))
        inventory.addHosts(pattern, group, file.variables(host), host.location);
    else if (key === "children")
      for (const [childName, child] of members(file, section))
        inventory.addChild(group, addGroup(inventory, file, childName, child), child.location);
    else
      throw inventoryErrorAt(
        section.location,
        `unsupported key "${key}". A group may contain only "hosts", "vars" and "children"`,
      );
  }
  return group;
}

/**
 * Returns the entries of a `hosts` or `children` section. A string, as in `hosts: web1`, is shorthand for a single
 * entry.
 */
function members(file: YamlFile, section: UnconvertedYamlNode): ReadonlyMap<string, UnconvertedYamlNode> {
  const only = file.isMapping(section) ? undefined : file.scalar(section);
  return typeof only === "string" ? new Map([[only, { ...section, node: null }]]) : file.entries(section);
}
