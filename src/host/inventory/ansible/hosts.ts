/** @module Converts an Ansible inventory to the map of hosts that a `circuit` block accepts in its `hosts` argument. */

import type { Plain, PlainObject } from "../../../values/plain-data.ts";
import { isHostName } from "../../login/index.ts";
import { matchesPatterns } from "../../ssh/index.ts";
import { InventoryError, inventoryErrorAt } from "../inventory-error.ts";
import { connectionVariables } from "./connection-variables.ts";
import type { HostOrGroup, InventoryVariablesByName } from "./inventory.ts";
import { type InventoryFileOptions, InventoryFiles } from "./inventory-files.ts";
import { vaultedProblem } from "./vault.ts";

export interface InventoryConversionOptions extends InventoryFileOptions {
  /** The wildcard patterns for the names of variables to skip. */
  readonly ignore?: readonly string[];
}

/**
 * The errors for variables that cannot be converted, as `FILE:LINE: NAME reason`. The set removes duplicates across
 * hosts.
 */
type VariableConversionErrors = Set<string>;

const maxListedProblems = 20;

/**
 * Reads the hosts of an Ansible inventory.
 *
 * @param path an inventory file, or a directory of inventory files
 * @param directory the base directory for relative paths
 * @returns an object that maps each host name to its `address`, `groups`, `vars` and SSH settings
 * @throws InventoryError if the inventory is invalid or empty. Otherwise, a wrong path could result in a plan that
 *   destroys everything.
 */
export function readAnsibleHosts(
  path: string,
  directory: string,
  options: InventoryConversionOptions = {},
): PlainObject {
  const files = new InventoryFiles(path, directory, options);
  const { inventory } = files;
  if (inventory.hosts.size === 0) throw inventoryErrorAt(path, "the inventory has no hosts");
  for (const { name, location } of [...inventory.hosts.values(), ...inventory.groups.values()])
    if (!isHostName(name))
      throw inventoryErrorAt(
        location,
        'host and group names may contain only letters, digits, ".", "_" and "-". To use an IPv6 address, set it in ansible_host',
      );
  const problems: VariableConversionErrors = new Set();
  const hosts = [...inventory.hosts.values()].map((host) => {
    const groups = inventory.listGroups(host);
    const variables = filterUsableVariables(mergeVariables(files, host, groups), options, problems);
    const others = [...variables].filter(([name]) => !connectionVariables.has(name));
    const value = {
      address: host.name,
      ...convertLoginSettings(variables, problems),
      groups: groups
        .map(({ name }) => name)
        .filter((name) => name !== "all")
        .sort(),
      vars: Object.fromEntries(others.map(([name, variable]) => [name, variable.value])),
    };
    return [host.name, value] as const;
  });
  if (problems.size > 0) throw unconvertibleVariablesError(problems);
  return Object.fromEntries(hosts);
}

/**
 * Merges the variables of a host in Ansible's order of increasing precedence: inventory groups, `group_vars`, the
 * inventory host and `host_vars`. Values are replaced, not deep-merged.
 */
function mergeVariables(
  files: InventoryFiles,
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

function filterUsableVariables(
  variables: InventoryVariablesByName,
  { ignore = [], skipVaulted }: InventoryConversionOptions,
  problems: VariableConversionErrors,
): InventoryVariablesByName {
  const usableVariables: InventoryVariablesByName = new Map();
  for (const [name, variable] of variables) {
    const { unresolved, location } = variable;
    if (matchesPatterns(ignore, name)) continue;
    if (unresolved === undefined) usableVariables.set(name, variable);
    else if (unresolved === "jinja")
      problems.add(
        `${location}: ${name} contains a Jinja template, which Conn3x does not evaluate. Compute the value in HCL instead`,
      );
    else if (!skipVaulted) problems.add(`${location}: ${name} ${vaultedProblem}`);
  }
  return usableVariables;
}

function convertLoginSettings(
  variables: InventoryVariablesByName,
  problems: VariableConversionErrors,
): PlainObject {
  const settings: Record<string, Plain> = {};
  for (const [name, translate] of connectionVariables) {
    const variable = variables.get(name);
    if (variable === undefined || variable.value === null) continue;
    const translated = translate(variable.value, variable.location);
    if (typeof translated === "string") problems.add(`${variable.location}: ${name} ${translated}`);
    else Object.assign(settings, translated);
  }
  return settings;
}

function unconvertibleVariablesError(problems: VariableConversionErrors): InventoryError {
  const lines = [...problems].slice(0, maxListedProblems);
  if (problems.size > maxListedProblems) lines.push(`and ${problems.size - maxListedProblems} more`);
  return new InventoryError(
    `some inventory variables cannot be converted:\n${lines.map((line) => `  ${line}\n`).join("")}To skip variables, list them in the second argument: { ignore = ["NAME", "PREFIX_*"] }`,
  );
}
