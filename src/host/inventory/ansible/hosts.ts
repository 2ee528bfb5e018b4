/** @module Converts an Ansible inventory to the map of hosts that a `circuit` block accepts in its `hosts` argument. */

import { Unknown, type Value } from "../../../values/value.ts";
import { isHostName } from "../../login/index.ts";
import { matchesPatterns } from "../../ssh/index.ts";
import { getFactName, isAnsibleFact } from "../ansible-context/variable-names.ts";
import { InventoryError, inventoryErrorAt } from "../inventory-error.ts";
import { connectionVariables, secretVariables } from "./connection-variables.ts";
import { toMarkedValue } from "./host-value.ts";
import { type InventoryFileOptions, InventoryFiles, type InventorySource } from "./inventory-files.ts";
import { InventoryHost } from "./inventory-host.ts";
import { containsEncrypted } from "./inventory-value.ts";
import { createJinjaHints } from "./jinja-hints.ts";
import { convertLoginSettings, type LoginConversionOptions } from "./login-conversion.ts";
import { type EvaluatedValue, VariableEvaluator } from "./variable-evaluator.ts";
import { vaultedProblem } from "./vault.ts";

export interface InventoryConversionOptions extends InventoryFileOptions, LoginConversionOptions {
  /** The wildcard patterns for the names of variables to skip. Templates can still read these variables. */
  readonly ignore?: readonly string[];
  /** The wildcard patterns for the names of variables that a play overrides. Templates that read them stay unevaluated. */
  readonly defer?: readonly string[];
  /** Like `defer`, for the variables whose values must not reach the result through a template. */
  readonly withhold?: readonly string[];
}

/**
 * The errors for variables that cannot be converted, as `FILE:LINE: NAME reason`. The set removes duplicates across
 * hosts.
 */
type VariableConversionErrors = Set<string>;

type Values = Map<string, EvaluatedValue>;

const maxListedProblems = 20;

const unknown = new Unknown();

/**
 * Reads the hosts of an Ansible inventory.
 *
 * @param path an inventory file, or a directory of inventory files
 * @param directory the base directory for relative paths
 * @returns an object that maps each host name to its `address`, `groups`, `vars` and SSH settings. Login secrets,
 *   vaulted data and the values that are derived from them are sensitive.
 * @throws InventoryError if the inventory is invalid or empty. Otherwise, a wrong path could result in a plan that
 *   destroys everything.
 */
export function readAnsibleHosts(
  path: string,
  directory: string,
  options: InventoryConversionOptions = {},
): Value {
  const files = new InventoryFiles(path, directory, options);
  const { inventory } = files;
  // The names select files in host_vars and group_vars. A circuit checks the names of its own hosts.
  for (const { name, location } of [...inventory.hosts.values(), ...inventory.groups.values()])
    if (!isHostName(name))
      throw inventoryErrorAt(
        location,
        'host and group names may contain only letters, digits, ".", "_" and "-". To use an IPv6 address or the directory of a chroot, set it in ansible_host',
      );
  return convertInventory(files, path, directory, options);
}

/** Converts an inventory that has been loaded, like {@link readAnsibleHosts}. `path` names it in errors. */
export function convertInventory(
  files: InventorySource,
  path: string,
  directory: string,
  options: InventoryConversionOptions,
): Value {
  const { inventory, playbookDirectory } = files;
  const { isPreview = false, skipVaulted, defer = [], withhold = [] } = options;
  // An encrypted file may override anything, unless the user has chosen to skip such files.
  const isSkippedUnknown = isPreview && !skipVaulted;
  if (files.hasSkippedSource && isSkippedUnknown) return toMarkedValue(unknown);
  if (inventory.hosts.size === 0) throw inventoryErrorAt(path, "the inventory has no hosts");
  const groups = inventory.listHostsByGroup();
  const scopes = new Map(
    [...inventory.hosts].map(([name, host]) => [name, new InventoryHost(host, files, groups, directory)]),
  );
  const findDeferral = (name: string): string | undefined => {
    // Facts override inventory variables.
    if (matchesPatterns(defer, name) || isAnsibleFact(getFactName(name) ?? ""))
      return "is set during the play";
    if (matchesPatterns(withhold, name)) return "the data source leaves out";
    const isReadable = options.vaultPassword !== undefined || isPreview || !secretVariables.includes(name);
    return isReadable ? undefined : "is a secret that is read only if the vault_password option is set";
  };
  const evaluator = new VariableEvaluator(scopes, { playbookDirectory, isPreview, findDeferral });
  const listHints = createJinjaHints(groups);
  const problems: VariableConversionErrors = new Set();
  const convertHost = (host: InventoryHost): Values => {
    if (host.hasSkippedFile && isSkippedUnknown)
      return new Map(
        Object.entries({ address: unknown, zone: unknown, groups: host.groupNames, vars: unknown }),
      );
    const values = evaluateVariables(host, evaluator, options, problems);
    const settings = convertLoginSettings(host, values, options, problems);
    const vars = new Map([...values].filter(([name]) => !connectionVariables.has(name)));
    for (const [name, hint] of listHints(host, vars)) vars.set(name, hint);
    return settings.set("groups", host.groupNames).set("vars", vars);
  };
  const hosts = new Map([...scopes].map(([name, host]) => [name, convertHost(host)]));
  if (problems.size > 0) throw unconvertibleVariablesError(problems);
  return toMarkedValue(hosts);
}

function evaluateVariables(
  host: InventoryHost,
  evaluator: VariableEvaluator,
  { ignore = [], skipVaulted, isPreview }: InventoryConversionOptions,
  problems: VariableConversionErrors,
): Values {
  const values: Values = new Map();
  for (const [name, { value, location }] of host.variables) {
    if (matchesPatterns(ignore, name)) continue;
    if (isPreview || !containsEncrypted(value)) values.set(name, evaluator.evaluate(value, host));
    else if (!skipVaulted) problems.add(`${location}: ${name} ${vaultedProblem}`);
  }
  return values;
}

function unconvertibleVariablesError(problems: VariableConversionErrors): InventoryError {
  const lines = [...problems].slice(0, maxListedProblems);
  if (problems.size > maxListedProblems) lines.push(`and ${problems.size - maxListedProblems} more`);
  return new InventoryError(
    `some inventory variables cannot be converted:\n${lines.map((line) => `  ${line}\n`).join("")}To skip variables, list them in the ignore option: ignore = ["NAME", "PREFIX_*"]`,
  );
}
