/**
 * @module Reports the anonymous volumes that a quadlet loses. Its service runs `podman run --rm`, which deletes them
 * whenever the service stops (podman-systemd.unit(5)).
 */

import {
  type Diagnostic,
  excerpt,
  knownStrings,
  normalizeSlashes,
  type Planned,
  warningAt,
} from "../../framework/index.ts";
import type { ContainerFacts } from "./facts.ts";
import { listMountedPaths } from "./image-port-volume-syntax.ts";
import type { ContainerSettings } from "./schema.ts";
import { findImagesByName, isAnonymousVolume } from "./settings-from-inspect.ts";

/** Returns the paths on which the existing container has anonymous volumes. */
export const listAnonymousPaths = ({ container }: ContainerFacts): readonly string[] =>
  (container?.Mounts ?? []).filter(isAnonymousVolume).map(({ Destination }) => Destination);

/** Returns a warning if a quadlet has anonymous volumes. An image is only considered once it is on the host. */
export function warnOfAnonymousVolumes(
  {
    quadlet,
    image,
    volumes,
    options,
  }: Pick<Planned<ContainerSettings>, "quadlet" | "image" | "volumes" | "options">,
  facts: ContainerFacts,
): readonly Diagnostic[] {
  if (quadlet !== true || !Array.isArray(volumes) || !Array.isArray(options)) return [];
  const declared = knownStrings([image])
    .flatMap((name) => findImagesByName(facts, name))
    .flatMap(({ Config }) => Object.keys(Config?.Volumes ?? {}).map(normalizeSlashes));
  const mounted = listMountedPaths(knownStrings(volumes), knownStrings(options));
  const paths = new Set([
    ...listAnonymousPaths(facts),
    ...declared.filter((path) => !mounted.includes(path)),
  ]);
  if (paths.size === 0) return [];
  const detail = `The container has anonymous volumes at ${[...paths].map((path) => excerpt(path)).join(", ")}. A quadlet starts with empty anonymous volumes, and deletes them whenever its service stops or restarts. Save any data that you need with "podman cp", and then mount a named volume on each path in "volumes". If the data is temporary, you can add --tmpfs=PATH to "options" instead.`;
  return [
    warningAt("volumes", "quadlet-anonymous-volume", "Quadlet does not keep anonymous volumes", detail),
  ];
}
