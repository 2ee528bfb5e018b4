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

/** The options of docker-create(1) and podman-create(1) whose value starts with a file that the engine reads or writes. */
const fileOption = /^--(?:(?:env|label|hosts)-file|(?:cid|pid|conmon-pid|auth)file|device|init-path)=([^:]*)/;

/** Returns the sources in the value of `--mount`. It is a line of CSV, where a quoted field can contain commas and doubled quotes. */
const mountSources = (mount: string): readonly string[] =>
  [...mount.matchAll(/"((?:[^"]|"")*)"|[^,]+/g)].flatMap(
    ([field, quoted]) =>
      /(?:^|=)(?:source|src|device)=(.*)/is.exec(quoted?.replaceAll('""', '"') ?? field)?.[1] ?? [],
  );

/** Returns the host paths in `volumes` and `options` of a container, and other values that may be in their place. */
export function containerPaths({
  volumes,
  options,
}: Pick<Desired<ContainerSettings>, "volumes" | "options">): readonly string[] {
  const inOption = (option: string) =>
    option.startsWith("--mount=")
      ? mountSources(option.slice("--mount=".length))
      : (fileOption.exec(option)?.[1] ?? []);
  return [...volumes.map((volume) => volume.split(":")[0]!), ...options.flatMap(inOption)];
}

/** Returns the paths that the `local` driver of a volume passes to mount(2). */
export function volumePaths(options: Readonly<Record<string, string | null>> | null): readonly string[] {
  const values = new Map(knownEntries(options));
  const isShare = /^(?:cifs|smb)/.test(values.get("type") ?? "");
  return [
    isShare ? "" : (values.get("device") ?? ""),
    ...findPathsInOptions(values.get("o")?.split(",") ?? []),
  ];
}

/**
 * Returns the operation that refuses a path which another user can replace. With `allow_replaceable_paths`, it only refuses a path
 * that already leads through a user's link to another owner's files. Without root, the check is skipped, because the login may be
 * unable to search directories that the engine's daemon can.
 *
 * @param sources paths on the host; names of volumes and other values are ignored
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
