/**
 * @module Derives the current values of a container's settings from the output of `podman inspect` or `docker inspect`.
 */

import { isDeepStrictEqual } from "node:util";
import {
  getFileText,
  isSameSet,
  knownEntries,
  knownStrings,
  observedValues,
  type PartialValues,
  type Planned,
  type ReadRequest,
} from "../../framework/index.ts";
import {
  type ContainerFacts,
  type InspectedContainer,
  type InspectedImage,
  type InspectedMount,
  listConnectedNetworks,
} from "./facts.ts";
import { expandPorts, normalizeImage } from "./image-port-volume-syntax.ts";
import { listBrokenNetworks } from "./networks.ts";
import { type ContainerSettings, containerSettings, isNetworkMode } from "./schema.ts";
import { type ContainerSettingsLabel, parseCreationRecord } from "./settings-label.ts";

/**
 * Shown in plans instead of the value of an environment variable that is not in the configuration, because that value
 * may be a secret.
 */
export const hiddenValuePlaceholder = "(not shown)";

/** Returns the actual values of the container settings that have drifted from the configuration. */
export function readContainer({
  settings,
  facts,
}: ReadRequest<ContainerSettings, ContainerFacts>): PartialValues<ContainerSettings> {
  const found = {
    ...readDefinition(facts, settings),
    engine: facts.engine,
    running: isRunning(facts, settings),
  };
  return {
    ...observedValues(containerSettings, settings, found),
    broken_connections: listBrokenNetworks(facts).join(", ") || null,
    rendered: facts.quadlet ? getFileText(facts.quadlet.unit) : null,
  };
}

/**
 * Checks whether the container counts as running. A paused or restarting container matches neither `running = true` nor
 * `running = false`, so it is always reported as drift.
 */
export function isRunning({ container }: ContainerFacts, { running }: Planned<ContainerSettings>): boolean {
  const status = container?.State.Status;
  return status === "running" || (running === false && (status === "paused" || status === "restarting"));
}

/** Returns the settings that the container was created with, or an empty object if the container does not exist. */
export function readDefinition(
  facts: ContainerFacts,
  settings: Planned<ContainerSettings>,
): PartialValues<ContainerSettings> {
  const { container, quadlet, images } = facts;
  if (container === undefined) return {};
  const image = images.find(({ Id }) => Id === container.Image);
  const record =
    parseCreationRecord(container) ?? inferCreationRecord(container, image?.Config ?? {}, settings);
  const [variables, labels] = [
    new Map(knownEntries(settings.environment)),
    new Map(knownEntries(settings.labels)),
  ];
  const { command, ports, volumes, options, user } = record;
  return {
    image: readImage(facts, container, settings),
    command,
    environment: Object.fromEntries(
      [...readEnvironment(container)]
        .filter(([name]) => variables.has(name) || record.environment.includes(name))
        .map(([name, value]) => [
          name,
          (variables.get(name) ?? hiddenValuePlaceholder) !== hiddenValuePlaceholder &&
          !record.secret_environment.includes(name)
            ? value
            : hiddenValuePlaceholder,
        ]),
    ),
    ports,
    volumes,
    networks: readNetworks(container, record, knownStrings(settings.networks)),
    labels: Object.fromEntries(
      knownEntries(container.Config.Labels).filter(([key]) => labels.has(key) || record.labels.includes(key)),
    ),
    user: user[0] ?? "",
    options,
    // Skip the restart policy if the container is a Podman quadlet, because systemd handles its restarts.
    ...(!quadlet && { restart: container.HostConfig.RestartPolicy?.Name || "no" }),
  };
}

export const readEnvironment = ({ Config }: InspectedContainer): ReadonlyMap<string, string> =>
  new Map((Config.Env ?? []).map((text) => [text.split("=", 1)[0]!, text.slice(text.indexOf("=") + 1)]));

/** Returns the container's environment variables that were set through `secret_environment`. */
export function readSecretEnvironment(container: InspectedContainer): Readonly<Record<string, string>> {
  const names = parseCreationRecord(container)?.secret_environment ?? [];
  return Object.fromEntries([...readEnvironment(container)].filter(([name]) => names.includes(name)));
}

const stripHashPrefix = (id: string): string => id.replace(/^sha256:/, "");

/**
 * Returns the local images that match an image name. With Podman, a short name such as `nginx` matches any registry,
 * because Podman adds a registry prefix or `localhost/` itself.
 */
export function findImagesByName(
  { images, engine }: Pick<ContainerFacts, "images" | "engine">,
  name: string,
): readonly InspectedImage[] {
  const wanted = normalizeImage(name);
  const isShort = engine === "podman" && !/^(?:[^/]*[.:][^/]*|localhost)\//.test(name);
  const isMatch = (other: string) =>
    normalizeImage(other) === wanted || (isShort && other.endsWith(`/${wanted}`));
  return images.filter(
    ({ Id, RepoTags, RepoDigests }) =>
      RepoTags?.some(isMatch) ||
      RepoDigests?.some(isMatch) ||
      (stripHashPrefix(name).length >= 12 && stripHashPrefix(Id).startsWith(stripHashPrefix(name))),
  );
}

/**
 * Returns the value of `image` to report for an existing container:
 * - the configured name, if the container runs that image;
 * - the container's image ID, if the tag has since moved to another image;
 * - otherwise, the image name that the container was created with.
 */
function readImage(
  facts: ContainerFacts,
  { Image: id, Config }: InspectedContainer,
  { image }: Planned<ContainerSettings>,
): string {
  if (typeof image !== "string") return Config.Image;
  const candidates = findImagesByName(facts, image);
  if (candidates.some(({ Id }) => Id === id)) return image;
  if (normalizeImage(Config.Image) !== normalizeImage(image)) return Config.Image;
  return candidates.length === 0 ? image : stripHashPrefix(id).slice(0, 12);
}

/**
 * Returns the observed value of `networks`. Networks can be connected and disconnected at any time, but a network mode
 * is fixed when the container is created.
 */
function readNetworks(
  container: InspectedContainer,
  record: ContainerSettingsLabel,
  wanted: readonly string[],
): readonly string[] {
  if (isNetworkMode(container.HostConfig.NetworkMode)) return record.networks;
  const connected = listConnectedNetworks(container);
  const normalize = (names: readonly string[]) => names.map((name) => (name === "podman" ? "bridge" : name));
  if (isSameSet(normalize(connected), wanted.length === 0 ? ["bridge"] : normalize(wanted))) return wanted;
  return connected.length === 0 ? ["none"] : connected;
}

/**
 * Checks whether a mount is an anonymous volume, which Docker or Podman creates for a VOLUME instruction in the image.
 */
export const isAnonymousVolume = ({ Name = "" }: InspectedMount): boolean => /^[0-9a-f]{64}$/.test(Name);

const engineVariablePattern = /^(?:PATH|HOME|HOSTNAME|TERM|container|(?:https?|ftp|no)_proxy)=/i;

/**
 * Infers the settings of a container that was created outside Conn3x, by ignoring values that come from its image.
 * `options` stays empty, because extra command-line options cannot be told apart from Docker or Podman defaults.
 */
function inferCreationRecord(
  { Config, HostConfig, Mounts }: InspectedContainer,
  image: NonNullable<InspectedImage["Config"]>,
  settings: Planned<ContainerSettings>,
): ContainerSettingsLabel {
  const command = Config.Cmd ?? [];
  const mode = HostConfig.NetworkMode;
  return {
    command:
      knownStrings(settings.command).length === 0 && isDeepStrictEqual(command, image.Cmd ?? [])
        ? []
        : command,
    user: !settings.user && Config.User === image.User ? [] : [Config.User ?? ""],
    ports: Object.entries(HostConfig.PortBindings ?? {}).flatMap(([port, bindings]) =>
      (bindings ?? []).flatMap(({ HostIp, HostPort }) =>
        expandPorts(`${HostIp.includes(":") ? `[${HostIp}]` : HostIp || "0.0.0.0"}:${HostPort}:${port}`),
      ),
    ),
    volumes: Mounts.filter((mount) => mount.Type !== "tmpfs" && !isAnonymousVolume(mount))
      .map(({ Name, Source, Destination, RW }) => `${Name || Source}:${Destination}${RW ? "" : ":ro"}`)
      .sort(),
    // These two network modes are the defaults of rootless Podman.
    networks: mode === "pasta" || mode === "slirp4netns" ? [] : [mode],
    labels: knownEntries(Config.Labels).flatMap(([key, value]) => (image.Labels?.[key] === value ? [] : key)),
    environment: (Config.Env ?? [])
      .filter((text) => !image.Env?.includes(text) && !engineVariablePattern.test(text))
      .map((text) => text.split("=", 1)[0]!),
    secret_environment: [],
    options: [],
  };
}
