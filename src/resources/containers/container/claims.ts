/** @module Declares the claims of a container: its published ports and, with Quadlet, its unit. */
import {
  type Claim,
  claimSettings,
  claimUnitState,
  knownStrings,
  type Planned,
} from "../../framework/index.ts";
import { expandPorts } from "./image-port-volume-syntax.ts";
import type { ContainerSettings } from "./schema.ts";

/** Returns the claims of a `container` step. Only a running container occupies its ports on the host. */
export function claimContainer({
  name,
  ports,
  running,
  quadlet,
}: Planned<ContainerSettings>): readonly Claim[] {
  const published = (running === true ? knownStrings(ports).flatMap(expandPorts) : []).flatMap((mapping) => {
    const [, hostPort, protocol = "tcp"] = /^(.*\d):\d+(?:\/(\w+))?$/.exec(mapping) ?? [];
    return hostPort === undefined ? [] : [`${hostPort}/${protocol}`];
  });
  return [
    ...published.map((port) => ({ key: [`published port:${port}`], value: name, setting: "ports" })),
    ...claimSettings([`container:${name}`], { quadlet }),
    ...(quadlet === true ? claimUnitState(name, { running }) : []),
  ];
}
