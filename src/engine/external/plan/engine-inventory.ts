/**
 * @module The groups of hosts that come from resources or data sources of other providers. Only the engine can evaluate
 * these, and a plan has no local values: its console is asked, which knows what the state has.
 */
import { hostsLocalName } from "../../../compiler/index.ts";
import { Inventory, inventoryOf } from "../../evaluate/hosts/inventory.ts";
import type { Loaded } from "../../evaluate/load.ts";
import type { SelectionNames } from "../../select/names.ts";
import type { ProgramRunner } from "../program/program-runner.ts";
import { type RunSettings, variableArguments } from "../run/plan-run.ts";

/** By circuit, then by host. */
type Groups = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** Starts the engine only where a group may be named and is not known without it. What it cannot say stays unknown. */
export async function engineInventory(
  engine: ProgramRunner,
  loaded: Loaded,
  options: RunSettings & SelectionNames,
): Promise<Inventory> {
  const { limit = [], exclude = [], statePath } = options;
  const known = inventoryOf(loaded);
  // The console sees the root module only.
  const circuits = loaded.configuration.circuits.filter(
    ({ name, rollout }) =>
      known.incomplete.includes(name) && (limit.length + exclude.length > 0 || rollout?.first !== undefined),
  );
  if (circuits.length === 0) return known;
  const entries = circuits.map(
    ({ name }) =>
      `"${name}" = { for name, host in local.${hostsLocalName(name)} : name => [for group in lookup(host, "groups", []) : tostring(group)] }`,
  );
  const { stdout } = await engine.ask(
    ["console", ...variableArguments(options), ...(statePath === undefined ? [] : [`-state=${statePath}`])],
    // In Base64 the answer needs none of HCL's escapes.
    `base64encode(jsonencode({ ${entries.join(", ")} }))\n`,
  );
  const answer = /^"([A-Za-z\d+/=]+)"\r?$/m.exec(stdout)?.[1];
  if (answer === undefined) return known;
  const groups = JSON.parse(Buffer.from(answer, "base64").toString("utf8")) as Groups;
  const found = Object.entries(groups).map(
    ([name, hosts]) => [name, new Map(Object.entries(hosts))] as const,
  );
  return new Inventory(new Map([...known.circuits, ...found]));
}
