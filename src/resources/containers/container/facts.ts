/**
 * @module Reads all containers of a host with their images, in two runs of the engine, and the files of quadlets.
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
import { type EngineSubject, engineSubject, type Inspection, inspections, listed } from "./engine.ts";
import type { ContainerSettings } from "./schema.ts";

/** The parts of `container inspect` and `image inspect` that are used; empty members are null or left out. */
interface Config {
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly User?: string;
}

export interface Container {
  /** Id of its image. */
  readonly Image: string;
  readonly State: { readonly Status: string };
  readonly Config: Config & { readonly Image: string };
  readonly HostConfig: {
    readonly NetworkMode: string;
    readonly RestartPolicy?: { readonly Name: string } | null;
    readonly PortBindings?: Readonly<
      Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
    > | null;
  };
  readonly NetworkSettings: { readonly Networks?: object | null };
  readonly Mounts: readonly Mount[];
}

export interface Mount {
  readonly Type: string;
  readonly Name?: string;
  readonly Source: string;
  readonly Destination: string;
  readonly RW: boolean;
}

export interface Image {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Config?: Config | null;
}

export interface ContainerFacts {
  readonly engine: string;
  readonly container: Container | undefined;
  /** Where there is no container: the one that an interrupted replacement has left under {@link previousName}. */
  readonly previous?: Container | undefined;
  /** Those that are wanted, and those that containers have. */
  readonly images: readonly Image[];
  /** Read only where it is to be one. */
  readonly quadlet?: { readonly unit: TextFile; readonly secrets: TextFile };
  /** Asked only before a change: see {@link prerequisites}. */
  readonly host?: readonly string[];
}

export type ContainerSubject = EngineSubject & {
  readonly images: readonly string[];
  readonly isQuadlet: boolean;
};

/** The name of a container while it is being replaced. */
export const previousName = (name: string): string => `${name}.conn3x-old`;

export const quadletPaths = (name: string) => ({
  unit: `/etc/containers/systemd/${name}.container`,
  secrets: `/etc/containers/systemd/${name}.secrets.env`,
});

/** The shell picks the ids of their images out of the containers' JSON. `scratch` is never there, and keeps the list from being empty. */
const inspect = (
  subjects: readonly ContainerSubject[],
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
c3x_inspect image "$@"`;

export const containerFacts = defineTextQuery<
  ContainerFacts,
  ContainerSubject,
  Inspection,
  Planned<ContainerSettings>
>({
  subject: (settings) => ({
    ...engineSubject(settings),
    ...(settings.quadlet === true && typeof settings.engine !== "string" && { engine: "podman" }),
    images: knownStrings([settings.image]),
    isQuadlet: settings.quadlet === true,
  }),
  files: ({ name, isQuadlet }) =>
    isQuadlet ? Object.values(quadletPaths(name)).map((path) => [path, true]) : [],
  extraQuery: inspections(inspect),
  combine: ([unit, secrets], { engine, byName, further }, { name }) => ({
    state: "present",
    facts: {
      engine,
      container: byName.get(name) as Container | undefined,
      previous: byName.has(name) ? undefined : (byName.get(previousName(name)) as Container | undefined),
      images: further as readonly Image[],
      ...(unit && secrets && { quadlet: { unit, secrets } }),
    },
  }),
});

/** Lines about what a container needs: `network NAME` for each, `missing PATH`, `generator`, `root`, and `service` where a unit has its name. */
export const prerequisites: FollowUpHooks<ContainerSettings, ContainerFacts> = {
  buildProbe({ facts: { engine, quadlet }, settings: { name, networks, volumes }, purpose }) {
    if (purpose === "refresh" || purpose === "verify") return undefined;
    const paths = knownStrings(volumes)
      .map((volume) => volume.split(":")[0]!)
      .filter((source) => source.startsWith("/"));
    const questions = [
      ...(knownStrings(networks).length > 0
        ? [script`${engine} network ls --format 'network {{.Name}}' || exit`]
        : []),
      // Only root can be sure: Docker's daemon sees paths that its users do not.
      ...paths.map((path) => script`if [ -O / ] && [ ! -e ${path} ]; then printf 'missing %s\n' ${path}; fi`),
      ...(quadlet ? [raw("if [ -O / ]; then echo root; fi"), systemdFiles(`${name}.service`)] : []),
    ];
    return questions.length === 0 ? undefined : { type: "script", script: lines(questions) };
  },
  parse: ({ response, facts }) => ({ ...facts, host: listed(response) }),
};

const systemdFiles = (service: string): Script => script`for c3x_root in /etc /usr/local/lib /usr/lib /lib; do
  if [ -x $c3x_root/systemd/system-generators/podman-system-generator ]; then echo generator; fi
  if [ -e $c3x_root/systemd/system/${service} ]; then echo service; fi
done`;
