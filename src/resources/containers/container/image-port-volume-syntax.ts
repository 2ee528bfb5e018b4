/**
 * @module Validates and normalises the syntax of images, ports and volumes, as defined in docker-run(1) and
 * podman-run(1).
 */

import {
  hasLineBreak,
  knownStrings,
  normalizeSlashes,
  type Plain,
  type Show,
} from "../../framework/index.ts";

export const checkImage = (image: string, show: Show): string | undefined =>
  /^(?:\w[\w.-]*(?::\d+)?\/)?[a-z0-9][a-z0-9._/-]*(?::\w[\w.-]*)?(?:@sha256:[0-9a-f]{64})?$/.test(image)
    ? undefined
    : `must have the form [REGISTRY/]NAME[:TAG][@sha256:DIGEST] with a lowercase name${show(`, not "${image}"`)}`;

/**
 * Normalises an image reference for comparison. For example, `docker.io/library/nginx` becomes `nginx:latest`. The tag
 * is dropped if there is a digest.
 */
export function normalizeImage(image: string): string {
  const name = image.replace(/^(?:(?:index\.)?docker\.io\/)?(?:library\/)?/, "").replace(/:[^/@]*@/, "@");
  return /:[^/]*$/.test(name) ? name : `${name}:latest`;
}

const portPattern =
  /^(?:(?:(\[[0-9a-fA-F:]+\]|[\d.]+):)?(\d+(?:-\d+)?|):)?(\d+(?:-\d+)?)(?:\/(tcp|udp|sctp))?$/;

/**
 * Expands a port mapping into one `[ADDRESS:][HOST:]CONTAINER[/PROTOCOL]` string per port, with default values omitted.
 * Returns an empty list if the mapping is invalid.
 */
export function expandPorts(text: string): readonly string[] {
  const [, address = "0.0.0.0", hostPorts = "", containerPorts = "0", protocol = "tcp"] =
    portPattern.exec(text) ?? [];
  const [from, to] = [
    hostPorts === "" ? undefined : expandPortRange(hostPorts),
    expandPortRange(containerPorts),
  ];
  if (from !== undefined && from.length !== to.length) return [];
  return to.map((port, i) =>
    `${address}:${from?.[i] ?? ""}:${port}/${protocol}`.replace(/^0\.0\.0\.0::?|\/tcp$/g, ""),
  );
}

function expandPortRange(text: string): readonly number[] {
  const [first = 0, last = first] = text.split("-").map(Number);
  return first < 1 || last > 65535 ? [] : Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

export const checkPortMapping = (text: string, show: Show): string | undefined =>
  expandPorts(text).length > 0
    ? undefined
    : `must contain port mappings such as 8080:80, 127.0.0.1:53:53/udp or 7000-7010:7000-7010${show(`, not "${text}"`)}`;

export const checkVolume = (text: string, show: Show): string | undefined =>
  /^(?:\/[^:\p{Cc}]*|[A-Za-z0-9][\w.-]+):\/[^:\p{Cc}]*(?::[\w,=-]+)?$/u.test(text) && !hasLineBreak(text)
    ? undefined
    : `must contain mounts such as VOLUME:/path or /host/path:/path:ro${show(`, not "${text}"`)}. A host path must be absolute and cannot start with ~`;

/** Normalises a mount by removing redundant slashes and the default option `rw`, and by sorting the other options. */
export function normalizeVolume(text: string): string {
  const [source = "", target = "", options = ""] = text.split(":");
  const flags = options
    .split(",")
    .filter((flag) => flag !== "rw")
    .sort()
    .join(",");
  return [source.startsWith("/") ? normalizeSlashes(source) : source, normalizeSlashes(target), flags]
    .filter(Boolean)
    .join(":");
}

/** Returns the names of the volumes in a container's `volumes`, without the bind mounts. */
export const listNamedVolumes = (volumes: Plain): readonly string[] =>
  knownStrings(volumes).flatMap((volume) => /^([^/:][^:]*):/.exec(volume)?.[1] ?? []);

/** Returns a list that includes every path in the container on which `volumes` or `options` mount something. */
export const listMountedPaths = (
  volumes: readonly string[],
  options: readonly string[],
): readonly string[] => [
  ...volumes.flatMap((volume) => normalizeVolume(volume).split(":")[1] ?? []),
  ...options
    .filter((option) => /^--(?:mount|tmpfs)=/.test(option))
    .flatMap((option) => option.split(/[=,:]/)),
];
