/**
 * @module Resolves the groups of hosts that are computed from resources or data sources of other providers. Only the
 * external engine can evaluate those, and its plan omits local values. The groups are therefore read through the
 * engine's `console` command, which evaluates against the state.
 */
import { hostsLocalName } from "../../../compiler/index.ts";
import { getInventory, Inventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { RunFilterOptions } from "../../select/selection-options.ts";
import type { EngineCommandRunner } from "../program/program-runner.ts";
import { type RunSettings, variableArguments } from "../run/plan-and-apply.ts";

/** The group names of each host, keyed by circuit and then by host. */
type HostGroups = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/**
 * Returns the hosts and groups of all circuits. If the host selection or a rollout may need a group that Conn3x cannot
 * evaluate, the engine's `console` command evaluates it. If that fails too, the group remains unknown.
 */
export async function loadEngineInventory(
  engine: EngineCommandRunner,
  loaded: LoadedConfiguration,
  options: RunSettings & RunFilterOptions,
): Promise<Inventory> {
  const { limit = [], exclude = [], statePath } = options;
  const known = getInventory(loaded);
  // The console can only access the root module.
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
    ["console", ...variableArguments(options), ...(statePath === undefined ? [] : [`-state=${statePath}`])],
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
