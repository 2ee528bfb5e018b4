/**
 * @module Parses the JSON that `ansible-inventory --list` and inventory scripts print. Its values often come from a remote
 * service, such as the tags of a cloud instance, so its Jinja runs only if the user trusts the document.
 * Source: "Developing dynamic inventory" in Ansible's documentation.
 */
import { BigFloat } from "../../../values/big-float.ts";
import {
  isJsonArray,
  isJsonObject,
  isStringArray,
  type Json,
  type JsonObject,
} from "../../../values/json/json-tree.ts";
import { unevaluatedKey } from "../../../values/unevaluated-value.ts";
import { inventoryErrorAt } from "../inventory-error.ts";
import type { HostOrGroup, Inventory } from "./inventory.ts";
import {
  encrypted,
  type InventoryValue,
  parseString,
  Secret,
  type VariableOrigin,
} from "./inventory-value.ts";
import { decryptInventoryData, type VaultOptions } from "./vault.ts";

/** Distinguishes this format from a YAML inventory in JSON syntax, which has mappings where this format has lists. */
export const isJsonInventory = (json: Json | undefined): json is JsonObject =>
  isJsonObject(json) &&
  Object.entries(json).some(
    ([name, group]) =>
      name === "_meta" ||
      isJsonArray(group) ||
      (isJsonObject(group) && (isJsonArray(group.hosts) || isJsonArray(group.children))),
  );

/**
 * Adds the hosts and groups of a JSON document to `inventory`.
 *
 * @param location the source of the document, without a line
 * @param isVaulted whether the document is the decrypted content of a file
 * @param isTrusted whether Jinja may be evaluated. Otherwise, using a string that contains Jinja is an error.
 * @throws InventoryError if the document has the wrong structure
 */
export function addJsonInventory(
  inventory: Inventory,
  { _meta: meta = {}, ...groups }: JsonObject,
  location: string,
  {
    vaultPassword,
    advice,
    isVaulted = false,
    isTrusted,
  }: VaultOptions & {
    readonly isVaulted?: boolean;
    readonly isTrusted?: boolean | undefined;
  },
): void {
  const readObject = (json: Json | undefined, subject: string): JsonObject => {
    if (json === undefined || json === null) return {};
    if (isJsonObject(json)) return json;
    throw inventoryErrorAt(location, `${subject} must be an object`);
  };
  const readNames = (json: Json | undefined, subject: string): readonly string[] => {
    const names = isJsonArray(json) ? json.map(unwrap) : (json ?? []);
    if (isStringArray(names)) return names;
    throw inventoryErrorAt(location, `${subject} must be a list of names`);
  };
  const convert = (wrapped: Json, origin: VariableOrigin): InventoryValue => {
    if (typeof wrapped === "string") return parseString(wrapped, origin);
    const json = unwrap(wrapped);
    if (json instanceof BigFloat) return json.isInteger ? json.toBigInt() : json.toNumber();
    if (isJsonArray(json)) return json.map((item) => convert(item, origin));
    if (!isJsonObject(json)) return json;
    if (typeof json.__ansible_vault !== "string")
      return new Map(listEntries(json).map(([key, value]) => [key, convert(value, origin)]));
    return vaultPassword === undefined
      ? encrypted
      : new Secret(decryptInventoryData(json.__ansible_vault, vaultPassword, location, advice));
  };
  const addVariables = ({ name, variables }: HostOrGroup, json: Json | undefined): void => {
    // A location without a line also keeps the template from reading files. See `restrictFiles`.
    const owner = `${location}, variables of "${name}"`;
    for (const [variable, given] of listEntries(readObject(json, `the variables of "${name}"`))) {
      const value = convert(given, { variable, location: owner, isVaulted, isUntrusted: !isTrusted });
      variables.set(variable, { value: isVaulted ? new Secret(value) : value, location: owner });
    }
  };
  const hostVariables = readObject(readObject(meta, '"_meta"').hostvars, '"_meta.hostvars"');
  const hosts = new Set<HostOrGroup>();
  for (const [name, json] of Object.entries(groups)) {
    const group = inventory.group(name, location);
    const sections = isJsonArray(json) ? { hosts: json } : readObject(json, `the group "${name}"`);
    addVariables(group, sections.vars);
    for (const host of readNames(sections.hosts, `"hosts" in the group "${name}"`))
      hosts.add(inventory.addHost(host, group, location));
    for (const child of readNames(sections.children, `"children" in the group "${name}"`))
      inventory.addChild(group, inventory.group(child, location), location);
  }
  for (const host of hosts)
    if (Object.hasOwn(hostVariables, host.name)) addVariables(host, hostVariables[host.name]);
}

/** Templates refuse an imitation of an unevaluated value, so a single tag with that name would stop every one of them. */
const listEntries = (json: JsonObject) => Object.entries(json).filter(([key]) => key !== unevaluatedKey);

/** Removes the wrapper with which Ansible marks a string that is not a template. */
const unwrap = (json: Json): Json =>
  isJsonObject(json) && typeof json.__ansible_unsafe === "string" ? json.__ansible_unsafe : json;
