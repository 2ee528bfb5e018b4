/** @module Writes the `moved` blocks that plain OpenTofu needs, because it cannot pass an object to another step. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Configuration, expand } from "./configuration.ts";
import { renderBlock } from "./render.ts";

interface StoredResource {
  readonly module?: string;
  readonly type: string;
  readonly name: string;
  readonly instances: readonly { readonly index_key?: string }[];
}

function listStoredAddresses(stateFile: string): readonly string[] {
  if (!existsSync(stateFile)) return [];
  const resources: StoredResource[] = JSON.parse(readFileSync(stateFile, "utf8")).resources;
  return resources.flatMap(({ module, type, name, instances }) =>
    instances.map(({ index_key }) => `${module ? `${module}.` : ""}${type}.${name}["${index_key}"]`),
  );
}

function listAddresses(
  configuration: Configuration,
  hosts: readonly string[],
): readonly { object: string; address: string }[] {
  const { steps, handlers } = expand(configuration);
  const all = [
    ...steps,
    ...handlers.map(({ id, service, address }) => ({ object: `${id} ${service}`, address })),
  ];
  return hosts.flatMap((host) =>
    all.map(({ object, address }) => ({
      object: `${host} ${object}`,
      address: address.replace('["web1', `["${host}`),
    })),
  );
}

/**
 * Returns a block for each instance that the state in `directory` has at an earlier address. The state
 * decides, because a failed apply may or may not have recorded its moves.
 * @param history all configurations that were applied, ending with the one to apply now
 */
export function renderMovedBlocks(
  history: readonly Configuration[],
  directory: string,
  hosts: readonly string[],
): string {
  const stored = listStoredAddresses(join(directory, "terraform.tfstate"));
  const current = listAddresses(history.at(-1)!, hosts);
  const orphans = history
    .flatMap((configuration) => listAddresses(configuration, hosts))
    .filter(({ address }) => stored.includes(address) && !current.some((other) => other.address === address));
  const moved = new Set<string>();
  return current
    .filter(({ address }) => !stored.includes(address))
    .flatMap(({ object, address }) => {
      const from = orphans.find((orphan) => orphan.object === object && !moved.has(orphan.address))?.address;
      if (from === undefined) return [];
      moved.add(from);
      return `${renderBlock("moved", [`from = ${from}`, `to = ${address}`])}\n`;
    })
    .join("");
}
