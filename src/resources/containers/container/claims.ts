/** @module Declares the claims of a container: its published ports, its networks and volumes and, with Quadlet, its unit. */

import type { Reach } from "../../framework/index.ts";
import {
  type Claim,
  claimSettings,
  claimUnitState,
  knownStrings,
  type Planned,
} from "../../framework/index.ts";
import { expandPorts, listNamedVolumes } from "./image-port-volume-syntax.ts";
import { type ContainerSettings, isNetworkMode } from "./schema.ts";

/** Returns the claims of a `container` step. Only a running container occupies its ports on the host. */
export function claimContainer({
  name,
  ports,
  running,
  quadlet,
  networks,
  volumes,
}: Planned<ContainerSettings>): readonly Claim[] {
  const published = (running === true ? knownStrings(ports).flatMap(expandPorts) : []).flatMap((mapping) => {
    const [, hostPort, protocol = "tcp"] = /^(.*\d):\d+(?:\/(\w+))?$/.exec(mapping) ?? [];
    return hostPort === undefined ? [] : [`${hostPort}/${protocol}`];
  });
  return [
    ...published.map(
      (port): Claim => ({ key: [`published port:${port}`], role: "sets", value: name, setting: "ports" }),
    ),
    ...knownStrings(networks)
      .filter((network) => !isNetworkMode(network))
      .map((network): Claim => ({ key: [`network:${network}`], role: "needs", setting: "networks" })),
    ...listNamedVolumes(volumes).map(
      (volume): Claim => ({ key: [`volume:${volume}`], role: "creates-if-missing", setting: "volumes" }),
    ),
    ...claimSettings([`container:${name}`], { quadlet }),
    ...(quadlet === true ? claimUnitState(name, { running }) : []),
  ];
}

/** Returns the reach of the container kinds, which change no network or volume that they do not claim. */
export const reachContainers = (): Reach => ({ allExcept: [["network:"], ["volume:"]], reads: [[]] });
