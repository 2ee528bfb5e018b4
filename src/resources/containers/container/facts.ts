/**
 * @module Reads the managed containers of a host, their images and their quadlet files. One `inspect` invocation covers
 * all containers, and a second covers all images.
 */

import {
  defineTextQuery,
  type FollowUpHooks,
  knownStrings,
  lines,
  type Planned,
  raw,
  type Script,
  script,
  type TextFile,
} from "../../framework/index.ts";
import {
  defineInspectQuery,
  type EngineInspectTarget,
  type InspectOutput,
  parseListOutput,
  toEngineSubject,
} from "./engine.ts";
import { listNamedVolumes } from "./image-port-volume-syntax.ts";
import type { ContainerSettings } from "./schema.ts";

/**
 * The relevant `Config` fields of `container inspect` and `image inspect`. The engines omit empty fields or set them to
 * null.
 */
interface ContainerInspectConfig {
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly User?: string;
  /** Its keys are the paths on which the engine mounts anonymous volumes. */
  readonly Volumes?: object | null;
}

/** The relevant fields in the output of `container inspect`. */
export interface InspectedContainer {
  /** The ID of the container's image. */
  readonly Image: string;
  readonly State: { readonly Status: string };
  readonly Config: ContainerInspectConfig & { readonly Image: string };
  readonly HostConfig: {
    readonly NetworkMode: string;
    readonly RestartPolicy?: { readonly Name: string } | null;
    readonly PortBindings?: Readonly<
      Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
    > | null;
  };
  readonly NetworkSettings: {
    readonly Networks?: Readonly<Record<string, InspectedEndpoint>> | null;
  };
  readonly Mounts: readonly InspectedMount[];
}

interface InspectedEndpoint {
  readonly NetworkID?: string;
  readonly EndpointID?: string;
  readonly MacAddress?: string;
  readonly Aliases?: readonly string[] | null;
}

export interface InspectedMount {
  readonly Type: string;
  readonly Name?: string;
  readonly Source: string;
  readonly Destination: string;
  readonly RW: boolean;
}

export interface InspectedImage {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Config?: ContainerInspectConfig | null;
}

export interface ContainerFacts {
  readonly engine: string;
  readonly container: InspectedContainer | undefined;
  /**
   * The old container, if an interrupted replacement left it under its temporary name ({@link previousName}). It is set
   * only if no container has the configured name.
   */
  readonly previous?: InspectedContainer | undefined;
  /** The configured images, and the images that the existing containers use. */
  readonly images: readonly InspectedImage[];
  /** The IDs of Docker's networks. It is empty for Podman, whose containers refer to networks by name. */
  readonly networkIds: readonly string[];
  /**
   * The contents of the Podman quadlet's unit file and secrets file. They are only fetched if the step sets `quadlet`.
   */
  readonly quadlet?: { readonly unit: TextFile; readonly secrets: TextFile };
  /**
   * The results of the host checks in {@link prerequisiteQuery}, such as which networks exist. The checks only run
   * before the container is changed.
   */
  readonly prerequisites?: readonly string[];
}

export type ContainerQueryKey = EngineInspectTarget & {
  readonly images: readonly string[];
  readonly isQuadlet: boolean;
};

/** Returns the networks of a container. Docker also lists one that it has failed to connect, but without an endpoint. */
export const listConnectedNetworks = ({ NetworkSettings, State }: InspectedContainer): readonly string[] =>
  Object.entries(NetworkSettings.Networks ?? {}).flatMap(([name, { EndpointID, MacAddress }]) =>
    State.Status === "running" && EndpointID === "" && !MacAddress ? [] : name,
  );

/** Returns the temporary name that an existing container is given while it is being replaced. */
export const previousName = (name: string): string => `${name}.conn3x-old`;

/** Returns the paths of a quadlet's unit file and secrets file. */
export const quadletPaths = (name: string) => ({
  unit: `/etc/containers/systemd/${name}.container`,
  secrets: `/etc/containers/systemd/${name}.secrets.env`,
});

/**
 * Returns a script that inspects the containers, their images and Docker's networks. `inspect` needs at least one
 * argument, so the nonexistent image `scratch` is used as a placeholder.
 */
const inspectContainers = (
  subjects: readonly ContainerQueryKey[],
): Script => script`c3x_inspect container ${subjects.flatMap(({ name }) => [name, previousName(name)])}
set -f -- ${[...new Set(subjects.flatMap(({ images }) => images))]}
c3x_key=
for c3x_word in $c3x_inspected; do
  if [ "$c3x_key" = '"Image":' ]; then
    c3x_id=\${c3x_word#?}; c3x_id=\${c3x_id#sha256:}; c3x_id=\${c3x_id%%[!0-9a-f]*}
    if [ \${#c3x_id} = 64 ]; then set -- "$@" "$c3x_id"; fi
  fi
  c3x_key=$c3x_word
done
[ $# != 0 ] || set -- scratch
c3x_inspect image "$@"
# shellcheck disable=SC2046 # Each ID is an argument.
[ "$c3x_engine" != docker ] || c3x_inspect network $(docker network ls -q)`;

export const containerFacts = defineTextQuery<
  ContainerFacts,
  ContainerQueryKey,
  InspectOutput,
  Planned<ContainerSettings>
>({
  subject: (settings) => ({
    ...toEngineSubject(settings),
    ...(settings.quadlet === true && typeof settings.engine !== "string" && { engine: "podman" }),
    images: knownStrings([settings.image]),
    isQuadlet: settings.quadlet === true,
  }),
  files: ({ name, isQuadlet }) =>
    isQuadlet ? Object.values(quadletPaths(name)).map((path) => [path, true]) : [],
  extraQuery: defineInspectQuery(inspectContainers),
  combine: ([unit, secrets], { engine, byName, relatedObjects: [images = [], networks = []] }, { name }) => ({
    state: "present",
    facts: {
      engine,
      container: byName.get(name) as InspectedContainer | undefined,
      previous: byName.has(name)
        ? undefined
        : (byName.get(previousName(name)) as InspectedContainer | undefined),
      images: images as readonly InspectedImage[],
      networkIds: networks.flatMap((network: { Id?: string }) => network.Id ?? []),
      ...(unit && secrets && { quadlet: { unit, secrets } }),
    },
  }),
});

/**
 * Queries the host for the prerequisites of a container. The output has these lines:
 * - `network NAME` for each existing network;
 * - `volume NAME` for each existing volume;
 * - `missing PATH` for each missing bind source;
 * - `generator` if Podman's systemd generator is installed;
 * - `root` if the effective user is root;
 * - `service` if a systemd unit already has the container's name.
 */
export const prerequisiteQuery: FollowUpHooks<ContainerSettings, ContainerFacts> = {
  buildProbe({ facts: { engine, quadlet }, settings: { name, networks, volumes }, purpose }) {
    if (purpose === "refresh" || purpose === "verify") return undefined;
    const paths = knownStrings(volumes)
      .map((volume) => volume.split(":")[0]!)
      .filter((source) => source.startsWith("/"));
    const checks = [
      ...(knownStrings(networks).length > 0
        ? [script`${engine} network ls --format 'network {{.Name}}' || exit`]
        : []),
      ...(listNamedVolumes(volumes).length > 0
        ? [script`${engine} volume ls --format 'volume {{.Name}}' || exit`]
        : []),
      // Only check for missing bind mount paths when running as root, because the Docker daemon can access paths that
      // an unprivileged user cannot.
      ...paths.map((path) => script`if [ -O / ] && [ ! -e ${path} ]; then printf 'missing %s\n' ${path}; fi`),
      ...(quadlet ? [raw("if [ -O / ]; then echo root; fi"), probeSystemdFiles(`${name}.service`)] : []),
    ];
    return checks.length === 0 ? undefined : { type: "script", script: lines(checks) };
  },
  parse: ({ response, facts }) => ({ ...facts, prerequisites: parseListOutput(response) }),
};

const probeSystemdFiles = (
  service: string,
): Script => script`for c3x_root in /etc /usr/local/lib /usr/lib /lib; do
  if [ -x $c3x_root/systemd/system-generators/podman-system-generator ]; then echo generator; fi
  if [ -e $c3x_root/systemd/system/${service} ]; then echo service; fi
done`;
