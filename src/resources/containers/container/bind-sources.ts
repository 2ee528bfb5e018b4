/**
 * @module Checks the host paths of a container or a volume. The engine follows symbolic links as root at every start, also
 * after a reboot, so a user who can replace such a path can redirect it.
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
  requireTrustedLocation,
  script,
  walkFunctions,
} from "../../framework/index.ts";
import { engineOperation } from "./engine.ts";
import type { ContainerSettings } from "./schema.ts";

/**
 * Matches the options of docker-create(1) and podman-create(1) whose value starts with the path of a file that the
 * engine reads or writes.
 */
const fileOptionPattern =
  /^--(?:(?:env|label|hosts)-file|(?:cid|pid|conmon-pid|auth)file|device|init-path)=([^:]*)/;

/**
 * Parses the source paths from the value of `--mount`. The value is a line of CSV, so a quoted field can contain commas
 * and doubled quotes.
 */
const parseMountSources = (mount: string): readonly string[] =>
  [...mount.matchAll(/"((?:[^"]|"")*)"|[^,]+/g)].flatMap(
    ([field, quoted]) =>
      /(?:^|=)(?:source|src|device)=(.*)/is.exec(quoted?.replaceAll('""', '"') ?? field)?.[1] ?? [],
  );

/**
 * Returns the mount sources and file arguments in a container's `volumes` and `options`. The result includes volume
 * names as well as host paths.
 */
export function listContainerHostPaths({
  volumes,
  options,
}: Pick<Desired<ContainerSettings>, "volumes" | "options">): readonly string[] {
  const inOption = (option: string) =>
    option.startsWith("--mount=")
      ? parseMountSources(option.slice("--mount=".length))
      : (fileOptionPattern.exec(option)?.[1] ?? []);
  return [...volumes.map((volume) => volume.split(":")[0]!), ...options.flatMap(inOption)];
}

/** Returns the paths that the `local` driver of a volume passes to mount(2). */
export function listVolumeHostPaths(
  options: Readonly<Record<string, string | null>> | null,
): readonly string[] {
  const values = new Map(knownEntries(options));
  const isShare = /^(?:cifs|smb)/.test(values.get("type") ?? "");
  return [
    isShare ? "" : (values.get("device") ?? ""),
    ...findPathsInOptions(values.get("o")?.split(",") ?? []),
  ];
}

/**
 * Returns an operation that fails if another user could replace one of the host paths. With `allow_replaceable_paths`,
 * it fails only if a path already leads through a user's symbolic link to another owner's files. The check runs only as
 * root, because another user may lack access to directories that the engine's daemon can read.
 *
 * @param sources the mount sources; values that are not absolute paths, such as volume names, are ignored
 */
export function checkBindSources(
  settings: { readonly name: string; readonly allow_replaceable_paths?: boolean | null },
  sources: readonly string[],
): readonly Operation[] {
  // The engines remove `..` from a bind source lexically, but the kernel resolves it in the device of a volume.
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
    "is in a directory that other users can modify. If they replace it with a symbolic link, the container engine follows that link as root at the next start.";
  return [
    engineOperation(
      purpose,
      lines([asRoot, walkFunctions, ...paths.map((path) => requireTrustedLocation(path, reason))]),
      "Use a path whose parent directories only root can write to, or set allow_replaceable_paths = true if you trust those users.",
    ),
  ];
}
