/** @module Connects an existing container to networks and disconnects it, so that it need not be recreated. */

import { knownStrings, type Planned, type Script, script } from "../../framework/index.ts";
import { type ContainerFacts, listConnectedNetworks } from "./facts.ts";
import { type ContainerSettings, isNetworkMode } from "./schema.ts";
import { type ContainerSettingsLabel, parseCreationRecord } from "./settings-label.ts";

/** The networks that a container must join and leave, by their names in the engine. */
export interface NetworkChanges {
  readonly connect: readonly string[];
  readonly disconnect: readonly string[];
}

const getDefaultNetwork = (engine: string): string => (engine === "podman" ? "podman" : "bridge");

/**
 * Returns the network on which a container was created with a fixed address, which a new connection would not have.
 * The engines apply these options to the first network, and Podman's `inspect` does not report them.
 */
export const findFixedNetwork = (record: ContainerSettingsLabel | undefined): string | undefined =>
  record?.options.some((option) => /^--(?:ip6?|mac-address|link-local-ip)=/.test(option))
    ? (record.networks[0] ?? "bridge")
    : undefined;

/**
 * Compares the networks of a container with the planned ones. Returns undefined if only a new container can have them.
 * That is the case for a quadlet, a network mode and a fixed address.
 */
export function findNetworkChanges(
  { networks }: Pick<Planned<ContainerSettings>, "networks">,
  { engine, container, quadlet }: ContainerFacts,
): NetworkChanges | undefined {
  const names = knownStrings(networks);
  if (!container || quadlet || [container.HostConfig.NetworkMode, ...names].some(isNetworkMode))
    return undefined;
  const resolve = (name: string) => (name === "bridge" ? getDefaultNetwork(engine) : name);
  const wanted = new Set((names.length === 0 ? ["bridge"] : names).map(resolve));
  const connected = new Set(listConnectedNetworks(container));
  const connect = [...wanted].filter((name) => !connected.has(name));
  const disconnect = [...connected].filter((name) => !wanted.has(name));
  const fixed = findFixedNetwork(parseCreationRecord(container));
  return fixed && [...connect, ...disconnect].includes(resolve(fixed)) ? undefined : { connect, disconnect };
}

/**
 * Returns a command that connects a container to a network. It undoes a failed connection, which Podman would keep in
 * its database, so that the container could no longer be inspected.
 */
export const connectCommand = (
  engine: string,
  network: string,
  container: string | Script,
  flags: readonly string[] | Script,
): Script =>
  script`{ ${engine} network connect ${flags} ${network} ${container} || { ${engine} network disconnect ${network} ${container} 2>/dev/null; false; }; }`;

/** Returns a script that connects a container with the aliases in its `options`, and exits if that fails. */
export function connectScript(
  engine: string,
  name: string,
  network: string,
  options: readonly string[],
): Script {
  const aliases = options.flatMap((option) => /^--net(?:work)?-alias=(.*)/.exec(option)?.[1] ?? []);
  // Docker rejects aliases on its default network.
  const flags = network === "bridge" ? [] : aliases.map((alias) => `--alias=${alias}`);
  return script`${connectCommand(engine, network, name, flags)} || exit`;
}
