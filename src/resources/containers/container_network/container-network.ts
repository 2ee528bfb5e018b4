/**
 * @module Defines `conn3x_container_network`, which manages a Podman or Docker network.
 *
 * It avoids these bugs of similar tools (containers/ansible-podman-collections#483, #1006):
 * - A change forcibly removes the network, which also removes its containers or their addresses.
 * - A subnet or option that the engine chose is reported as a change on every run.
 */

import { isIP, isIPv6 } from "node:net";
import {
  type ApplyRequest,
  bool,
  canonicalIPv6,
  defineStep,
  errorAt,
  findUnmetSettings,
  isSameSet,
  knownEntries,
  knownStrings,
  type Operation,
  onRemove,
  type Problems,
  parseIpNetwork,
  string,
  stringList,
  type ValidateRequest,
} from "../../framework/index.ts";
import { engineOperation, engineSettings } from "../container/engine.ts";
import {
  createScript,
  defineRecreatableHooks,
  driverSettings,
  type NetworkOrVolumeFacts,
  type NetworkOrVolumeValues,
} from "../container/network-and-volume-hooks.ts";
import {
  type AttachmentFacts,
  listAttachments,
  parseAttachments,
  queryAttachments,
  reconnectOperation,
  removeRecord,
} from "./attachments.ts";

const normalizeAddress = (text: string): string =>
  text.replace(/^[^/]+/, (address) => (isIPv6(address) ? canonicalIPv6(address) : address));

const equivalent = (a: readonly string[], b: readonly string[]): boolean =>
  isSameSet(a.map(normalizeAddress), b.map(normalizeAddress));

function isSubnet(text: string): boolean {
  const network = isIP(text.replace(/\/.*/, "")) && text.includes("/") ? parseIpNetwork(text) : undefined;
  return network !== undefined && (network.bits === 128 || !network.hasHostPart);
}

type NetworkSettings = typeof networkSettings;

const networkSettings = {
  ...engineSettings,
  driver: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "bridge",
    description: "The network driver, such as `bridge` (the default), `macvlan` or `ipvlan`.",
  }),
  subnets: stringList({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    equivalent,
    description:
      "The subnets of the network in CIDR notation. At least one must be an IPv4 subnet. If unset, the engine chooses a subnet.",
    check: (subnets) =>
      subnets.every(isSubnet) && subnets.some((subnet) => !subnet.includes(":"))
        ? undefined
        : "must contain network addresses in CIDR notation, such as 10.89.0.0/24, including at least one IPv4 subnet",
  }),
  gateways: stringList({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    equivalent,
    description:
      "The gateway addresses, one for each element of `subnets`. Defaults to the first address of each subnet.",
    check: (addresses) => (addresses.every(isIP) ? undefined : "must contain only IP addresses"),
  }),
  internal: bool({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: false,
    description: "Whether the network is isolated from external networks. Defaults to `false`.",
  }),
  ...driverSettings('{ parent = "eth0" }'),
  on_remove: onRemove,
};

interface DockerNetwork {
  readonly Driver: string;
  readonly Internal: boolean;
  readonly IPAM: {
    readonly Config: readonly { readonly Subnet: string; readonly Gateway?: string }[] | null;
  };
  readonly Options: Readonly<Record<string, string>> | null;
  readonly Labels: Readonly<Record<string, string>> | null;
}

/** The relevant fields in the output of `podman network inspect`, as of Podman 4. */
interface PodmanNetwork {
  readonly driver: string;
  readonly internal: boolean;
  readonly subnets?: readonly { readonly subnet: string; readonly gateway?: string }[];
  readonly network_interface?: string;
  readonly options?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
}

type NetworkValues = NetworkOrVolumeValues<NetworkSettings>;
type NetworkFacts = NetworkOrVolumeFacts<NetworkSettings> & AttachmentFacts<NetworkValues>;

const hooks = defineRecreatableHooks({
  noun: "network",
  settings: networkSettings,
  parse: (network: DockerNetwork | PodmanNetwork) =>
    "IPAM" in network ? parseDockerNetwork(network) : parsePodmanNetwork(network),
  flags: listDesiredFlags,
  queryUsers: queryAttachments,
  parseUsers: parseAttachments,
});

export const containerNetworkKind = defineStep({
  name: "container_network",
  inImage: "refuse",
  description:
    "Manages a Podman or Docker network. Changing a setting recreates the network. Its containers keep running, and are disconnected and then reconnected with their aliases. If that fails, the previous network is restored. Reconnecting may change automatically assigned host ports. With Podman, `host.containers.internal` keeps the address of the old gateway until the container restarts. The change is refused if one of the containers has a fixed IP or MAC address or was not created by a `container` step. A network that any container uses cannot be removed. Neither can the network on which a Docker container was created, because Docker needs it to start that container.",
  example: `step "backend" {
  container_network {
    name    = "backend"
    subnets = ["10.89.7.0/24"]
  }
}`,
  validate: checkGateways,
  ...hooks,
  plan: {
    sideEffects({ planned, facts }) {
      const recreation = hooks.plan.sideEffects({ planned, facts })?.text ?? [];
      const network: NetworkFacts = facts;
      if (recreation.length === 0 && !network.unfinished) return undefined;
      const verb = recreation.length > 0 ? "disconnects and reconnects" : "reconnects";
      const running = recreation.length > 0 ? (network.running ?? []) : [];
      const movesGateway = findUnmetSettings(networkSettings, planned, facts.settings ?? {}).some(
        (name) => name === "subnets" || name === "gateways",
      );
      const note = (text: string, all: typeof running) =>
        all.length > 0 ? [`${text} ${all.map(({ name }) => name).join(", ")}`] : [];
      return {
        text: [
          ...recreation,
          ...note(
            "may change the automatically assigned host ports of",
            running.filter((one) => one.hasAutomaticPort),
          ),
          ...note(
            "leaves host.containers.internal at the old gateway until you restart",
            facts.engine === "podman" && movesGateway ? running : [],
          ),
          ...listAttachments(network).map(({ name }) => `${verb} the container ${name}`),
        ],
      };
    },
  },
  apply: applyNetwork,
  delete({ prior, facts }) {
    const { engine, unfinished, users, dependents = [] }: NetworkFacts = facts;
    if (!users?.length && dependents.length > 0) {
      const detail = `The network ${prior.name} cannot be removed, because Docker could then no longer start the containers that were created on it: ${dependents.join(", ")}. First recreate them with -replace, or set on_remove = "keep".`;
      return [{ do: "refuse", code: "object-in-use", summary: "Object is in use", detail }];
    }
    const record = engineOperation("remove the record of the containers", removeRecord(engine, prior.name));
    return [...hooks.delete({ prior, facts }), ...(unfinished ? [record] : [])];
  },
});

function applyNetwork(request: ApplyRequest<NetworkSettings, NetworkFacts>): readonly Operation[] {
  const { desired, facts } = request;
  const { engine, unfinished } = facts;
  const operations = hooks.apply(request);
  const previous = unfinished?.settings ?? facts.settings;
  if (previous === undefined || listAttachments(facts).length === 0) return operations;
  if (operations.length === 0) return unfinished ? [reconnectOperation(desired.name, facts)] : [];
  const options = engine === "podman" ? selectPodmanOptions(previous) : previous.options;
  return [
    reconnectOperation(desired.name, facts, {
      desired: createScript("network", engine, desired, listDesiredFlags(request)),
      previous: createScript(
        "network",
        engine,
        { ...previous, options, name: desired.name },
        listFlags(previous),
      ),
    }),
  ];
}

function listDesiredFlags({
  desired,
  isSet,
}: Pick<ApplyRequest<NetworkSettings, never>, "desired" | "isSet">) {
  return listFlags({ ...desired, driver: isSet("driver") ? desired.driver : null });
}

const listFlags = ({ driver, subnets, gateways, internal }: NetworkValues): readonly string[] => [
  ...(driver ? [`--driver=${driver}`] : []),
  ...knownStrings(subnets).map((subnet) => `--subnet=${subnet}`),
  ...knownStrings(gateways).map((gateway) => `--gateway=${gateway}`),
  ...(knownStrings(subnets).some((subnet) => subnet.includes(":")) ? ["--ipv6"] : []),
  ...(internal ? ["--internal"] : []),
];

/** Omits the names that {@link parsePodmanNetwork} adds and that `podman network create` may reject. */
const selectPodmanOptions = ({ driver, options }: NetworkValues) =>
  Object.fromEntries(
    knownEntries(options).filter(([key, value]) => {
      if (key === "parent") return driver !== "bridge" && value !== "";
      if (key === "com.docker.network.bridge.name") return driver === "bridge" && !/^podman\d+$/.test(value);
      return key !== "com.docker.network.driver.mtu";
    }),
  );

function checkGateways({ config: { subnets, gateways } }: ValidateRequest<NetworkSettings>): Problems {
  const isMismatch =
    Array.isArray(gateways) &&
    (subnets === null || (Array.isArray(subnets) && subnets.length !== gateways.length));
  if (!isMismatch) return [];
  const detail =
    "Each subnet requires exactly one gateway. List the gateways in the same order as subnets, or remove the gateways setting.";
  return [errorAt("gateways", "gateway-subnet-mismatch", "Gateways do not match the subnets", detail)];
}

const parseDockerNetwork = ({
  Driver,
  Internal,
  IPAM,
  Options,
  Labels,
}: DockerNetwork): NetworkOrVolumeValues<NetworkSettings> => ({
  driver: Driver,
  internal: Internal,
  subnets: (IPAM.Config ?? []).map(({ Subnet }) => Subnet),
  gateways: (IPAM.Config ?? []).flatMap(({ Gateway }) => Gateway ?? []),
  options: Options,
  labels: Labels,
});

const parsePodmanNetwork = ({
  driver,
  internal,
  subnets = [],
  network_interface: device = "",
  options,
  labels = {},
}: PodmanNetwork): NetworkOrVolumeValues<NetworkSettings> => ({
  driver,
  internal,
  subnets: subnets.map(({ subnet }) => subnet),
  gateways: subnets.flatMap(({ gateway }) => gateway ?? []),
  // Podman reports these network options under different names, so map them back to the names used in the
  // configuration.
  options: {
    parent: device,
    "com.docker.network.bridge.name": device,
    "com.docker.network.driver.mtu": options?.mtu ?? null,
    ...options,
  },
  labels,
});
