/**
 * @module Determines host groups that depend on other providers' resources or data sources. Only OpenTofu or Terraform
 * can evaluate them, but the JSON plan does not include local values. They are therefore read with the `console`
 * command, which evaluates expressions against the state.
 */
import { hostsLocalName } from "../../../compiler/index.ts";
import { getInventory, Inventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { RunFilterOptions } from "../../select/selection-options.ts";
import type { EngineCommandRunner } from "../program/engine-command-runner.ts";
import type { SharedEngineCommandSettings } from "../run/run-engine.ts";

/** The groups of each host, keyed by the name of the `circuit` block and then by host name. */
type HostGroups = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/**
 * Returns all hosts and their groups. If `-limit`, `-exclude` or `rollout.first` may refer to a group that Conn3x
 * cannot evaluate itself, the groups are queried with `tofu console` or `terraform console`. If the query fails, they
 * remain unknown.
 */
export async function loadEngineInventory(
  engine: EngineCommandRunner,
  loaded: LoadedConfiguration,
  options: SharedEngineCommandSettings & RunFilterOptions,
): Promise<Inventory> {
  const { limit = [], exclude = [], statePath } = options;
  const known = getInventory(loaded);
  // Only look at the root module, because the `console` command cannot access locals in child modules.
  const circuits = loaded.configuration.circuits.filter(
    ({ name, rollout }) =>
      known.incomplete.includes(name) && (limit.length + exclude.length > 0 || rollout?.first !== undefined),
  );
  if (circuits.length === 0) return known;
  const entries = circuits.map(
    ({ name }) =>
      `"${name}" = { for name, host in local.${hostsLocalName(name)} : name => [for group in lookup(host, "groups", []) : tostring(group)] }`,
  );
  const { stdout } = await engine.query(
    ["console", ...engine.variableArguments, ...(statePath === undefined ? [] : [`-state=${statePath}`])],
    // Base64 avoids having to parse HCL escape sequences in the output.
    `base64encode(jsonencode({ ${entries.join(", ")} }))\n`,
  );
  const encoded = /^"([A-Za-z\d+/=]+)"\r?$/m.exec(stdout)?.[1];
  if (encoded === undefined) return known;
  const groups = JSON.parse(Buffer.from(encoded, "base64").toString("utf8")) as HostGroups;
  const found = Object.entries(groups).map(
    ([name, hosts]) => [name, new Map(Object.entries(hosts))] as const,
  );
  return new Inventory(new Map([...known.circuits, ...found]));
}
