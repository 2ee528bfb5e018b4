/** @module Parses inventories in the format of Ansible's `ini` plug-in. */
import { inventoryErrorAt } from "../inventory-error.ts";
import type { Inventory, InventoryVariable } from "./inventory.ts";
import { type InventoryValue, mapChildren, parseString, Secret } from "./inventory-value.ts";
import { parsePythonLiteral } from "./python-literal.ts";
import { splitShellWords } from "./split-shell-words.ts";

/**
 * Parses an INI inventory file and adds its hosts and groups to `inventory`.
 *
 * @throws InventoryError if the file is invalid
 */
export function addIniInventory(inventory: Inventory, text: string, file: string, isVaulted: boolean): void {
  const declared = new Set(inventory.groups.keys());
  let group = inventory.group("ungrouped", file);
  let section = "hosts";
  for (const [index, rawLine] of text.split(/\r?\n/).entries()) {
    const line = rawLine.trim();
    const location = `${file}:${index + 1}`;
    if (/^($|[#;])/.test(line)) continue;
    const header = /^\[([^:\]\s]+)(?::(hosts|vars|children))?\]\s*(?:#.*)?$/.exec(line);
    if (header !== null) {
      group = inventory.group(header[1]!, location);
      section = header[2] ?? "hosts";
      if (section !== "vars") declared.add(group.name);
    } else if (/^\[.*\]$/.test(line)) {
      throw inventoryErrorAt(location, "a section header must be [GROUP], [GROUP:vars] or [GROUP:children]");
    } else if (section === "vars") {
      group.variables.set(...parseAssignment(line.replace(/\s*=\s*/, "="), location, isVaulted));
    } else if (section === "children") {
      inventory.addChild(group, inventory.group(line.replace(/\s*#.*/, ""), location), location);
    } else {
      const [pattern = "", ...words] = splitShellWords(line, location);
      inventory.addHosts(
        pattern,
        group,
        new Map(words.map((word) => parseAssignment(word, location, isVaulted))),
        location,
      );
    }
  }
  const missing = [...inventory.groups.values()].find(({ name }) => !declared.has(name));
  if (missing !== undefined)
    throw inventoryErrorAt(
      missing.location,
      `the group "${missing.name}" is not declared. Add a [${missing.name}] section`,
    );
}

function parseAssignment(text: string, location: string, isVaulted: boolean): [string, InventoryVariable] {
  const at = text.indexOf("=");
  if (at < 1) throw inventoryErrorAt(location, "a variable must be written as NAME=VALUE");
  const origin = { variable: text.slice(0, at), location, isVaulted };
  const findTemplates = (literal: InventoryValue): InventoryValue =>
    typeof literal === "string" ? parseString(literal, origin) : mapChildren(literal, findTemplates);
  const value = findTemplates(parsePythonLiteral(text.slice(at + 1)));
  return [origin.variable, { value: isVaulted ? new Secret(value) : value, location }];
}
