/**
 * @module Protects the host paths of containers and volumes against symlink attacks. Docker and Podman resolve these
 * paths as root every time a container starts, so a user who can replace one with a link could mount any directory.
 */

import { posix } from "node:path";
import {
  checkUserLinks,
  type Desired,
  findPathsInOptions,
  knownEntries,
  lines,
  normalizeSlashes,
  type Operation,
  requireTrustedMatches,
  requireTrustedTrees,
  resolveMountSource,
  script,
  walkFunctions,
} from "../../framework/index.ts";
import { engineOperation } from "./engine.ts";
import { listOptionPaths, listProgramPaths } from "./option-paths.ts";
import type { ContainerSettings } from "./schema.ts";

/**
 * Returns the mount sources and file arguments in a container's `volumes` and `options`. The result includes volume
 * names as well as host paths.
 */
export function listContainerHostPaths({
  volumes,
  options,
}: Pick<Desired<ContainerSettings>, "volumes" | "options">): readonly string[] {
  return [...volumes.map((volume) => volume.split(":")[0]!), ...options.flatMap(listOptionPaths)];
}

/**
 * Returns the host paths in a volume's driver options, such as `device`. The `local` volume driver passes them to
 * mount(2).
 */
export function listVolumeHostPaths(
  options: Readonly<Record<string, string | null>> | null,
): readonly string[] {
  const values = new Map(knownEntries(options));
  const isShare = /^(?:cifs|smb)/.test(values.get("type") ?? "");
  return [
    isShare ? "" : resolveMountSource(values.get("device") ?? "", values.get("type") ?? ""),
    ...findPathsInOptions(values.get("o")?.split(",") ?? []),
  ];
}

/**
 * Returns an operation that fails if another user could replace one of the host paths with a symbolic link.
 *
 * `allow_replaceable_paths` relaxes the check. It then fails only if a user's link already points to files of a
 * different owner. The check is skipped when not running as root, because the daemon may be able to read directories
 * that the SSH user cannot.
 *
 * @param sources the mount sources; values that are not absolute paths, such as volume names, are ignored
 */
export function checkBindSources(
  settings: { readonly name: string; readonly allow_replaceable_paths?: boolean | null },
  sources: readonly string[],
): readonly Operation[] {
  // Check both interpretations of `..`. Docker and Podman collapse it lexically in a bind mount's source, whereas the
  // kernel follows symbolic links first in a volume's `device` option.
  const spellings = sources.flatMap((path) =>
    path.startsWith("/") ? [normalizeSlashes(path), posix.resolve(path)] : [],
  );
  const paths = [...new Set(spellings)];
  if (paths.length === 0) return [];
  const asRoot = script`[ "$(id -u)" = 0 ] || exit 0`;
  const purpose = "check the host paths";
  if (settings.allow_replaceable_paths === true)
    return [engineOperation(purpose, lines([asRoot, checkUserLinks(paths)]))];
  const reason =
    "is in a directory that other users can modify. If they replace it with a symbolic link, the container engine follows that link as root the next time the container starts.";
  return [
    engineOperation(
      purpose,
      lines([asRoot, walkFunctions, ...paths.map((path) => requireTrustedMatches(path, reason))]),
      "Use a path whose parent directories only root can write to, or set allow_replaceable_paths = true if you trust those users.",
    ),
  ];
}

/**
 * Returns an operation that fails if another user can modify a runtime or hook in a container's `options`. Unlike the
 * content of a bind mount, these files run on the host.
 */
export function checkEnginePrograms(options: readonly string[]): readonly Operation[] {
  const paths = options.flatMap(listProgramPaths);
  return paths.length === 0
    ? []
    : [engineOperation("check the programs in options", requireTrustedTrees(paths))];
}
