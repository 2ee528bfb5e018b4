/** @module Connects an existing container to networks and disconnects it, so that it need not be recreated. */

import { knownStrings, type Planned, type Script, script } from "../../framework/index.ts";
import { type ContainerFacts, listConnectedNetworks } from "./facts.ts";
import { expandPorts } from "./image-port-volume-syntax.ts";
import { type ContainerSettings, isNetworkMode } from "./schema.ts";
import { type ContainerSettingsLabel, parseCreationRecord } from "./settings-label.ts";

/** The networks that a container must join and leave, by their names in the engine. */
export interface NetworkChanges {
  readonly connect: readonly string[];
  readonly disconnect: readonly string[];
  /** The networks that it must leave and join again. See {@link listBrokenNetworks}. */
  readonly reconnect: readonly string[];
}

const getDefaultNetwork = (engine: string): string => (engine === "podman" ? "podman" : "bridge");

/** Returns the aliases that `options` gives a container on a network. Docker rejects aliases on its default network. */
const listAliases = (network: string, options: readonly string[]): readonly string[] =>
  network === "bridge"
    ? []
    : options.flatMap((option) => /^--net(?:work)?-alias=(.*)/.exec(option)?.[1] ?? []);

/**
 * Returns the networks whose connection differs from a new one. It either lacks an alias, or has the ID of a network that
 * was removed while the container was stopped. Docker cannot start the container then, even if the name exists again.
 */
export function listBrokenNetworks({ engine, container, networkIds }: ContainerFacts): readonly string[] {
  const options = (container && parseCreationRecord(container)?.options) ?? [];
  return Object.entries(container?.NetworkSettings.Networks ?? {}).flatMap(
    ([name, { NetworkID, Aliases }]) => {
      const isStale = NetworkID && networkIds.length > 0 && !networkIds.includes(NetworkID);
      // The default network resolves no names, and the engines split an alias at commas.
      const aliases = name === getDefaultNetwork(engine) ? [] : listAliases(name, options);
      return isStale || aliases.flatMap((one) => one.split(",")).some((one) => !Aliases?.includes(one))
        ? name
        : [];
    },
  );
}

/** Checks whether the engine chooses a host port for a container. It may choose another one for a new connection. */
export const hasAutomaticPort = (record: ContainerSettingsLabel | undefined): boolean =>
  record !== undefined &&
  (record.options.includes("--publish-all") ||
    record.ports.flatMap(expandPorts).some((mapping) => !/\d:\d+(?:\/\w+)?$/.test(mapping)));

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
  facts: ContainerFacts,
): NetworkChanges | undefined {
  const { engine, container, quadlet } = facts;
  const names = knownStrings(networks);
  if (!container || quadlet || [container.HostConfig.NetworkMode, ...names].some(isNetworkMode))
    return undefined;
  const resolve = (name: string) => (name === "bridge" ? getDefaultNetwork(engine) : name);
  const wanted = new Set((names.length === 0 ? ["bridge"] : names).map(resolve));
  const connected = new Set(listConnectedNetworks(container));
  const connect = [...wanted].filter((name) => !connected.has(name));
  const disconnect = [...connected].filter((name) => !wanted.has(name));
  const reconnect = listBrokenNetworks(facts).filter((name) => wanted.has(name) && connected.has(name));
  const fixed = findFixedNetwork(parseCreationRecord(container));
  return fixed && [...connect, ...disconnect, ...reconnect].includes(resolve(fixed))
    ? undefined
    : { connect, disconnect, reconnect };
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
  const flags = listAliases(network, options).map((alias) => `--alias=${alias}`);
  return script`${connectCommand(engine, network, name, flags)} || exit`;
}
