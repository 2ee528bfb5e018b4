/**
 * @module Builds the scripts that mount and unmount file systems. If another user could replace a directory with a
 * symbolic link, mount(8) receives an open file descriptor instead of the path.
 */
import { posix } from "node:path";
import {
  enterParent,
  exitOnRefusal,
  type FstabEntry,
  findPathsInOptions,
  lines,
  raw,
  requireTrustedLocation,
  requireTrustedMatches,
  requireTrustedTrees,
  resolveMountSource,
  type Script,
  script,
  walkFunctions,
} from "../../framework/index.ts";
import { effectiveOptions, getFlag, isBind } from "./options.ts";

/**
 * Returns a script that sets `variable` to a path that is safe from symlink races. If other users could replace the
 * directory, the script opens it and uses `/proc/self/fd/N`, and sets `$exact` to `--no-canonicalize`.
 */
const pinPath = (path: string, variable: "source" | "target", descriptor: number): Script =>
  path === "/"
    ? raw(`${variable}=/`)
    : script`${exitOnRefusal(path)}
${enterParent(path, true)}
${variable}=$c3x_reached/$c3x_name
if [ -n "$c3x_shared" ]; then
  [ -d "./$c3x_name" ] || c3x_refuse 'is not a directory, and other users can replace it'
  c3x_cd "$c3x_reached/$c3x_name" || c3x_refuse "$c3x_reason"
  exec ${descriptor}<.
  ${variable}=/proc/self/fd/${descriptor} exact=--no-canonicalize
fi`;

const hasLocalSource = ({ source, type, options }: FstabEntry): boolean =>
  isBind(options) || (/^\/(?!\/|dev\/(?!shm\/))/.test(source) && !type.startsWith("fuse."));

/**
 * Returns the local paths in a FUSE mount's source, which may start with `PROGRAM#`. For example, mergerfs takes a
 * colon-separated list of patterns, each with an optional mode such as `=RW`. `HOST:PATH` is a remote source.
 */
function fuseSources({ source, type }: FstabEntry): readonly string[] {
  if (!/^(?:fuse(?:\.|$)|mergerfs$)/.test(type) || /^[A-Z]+=/.test(source)) return [];
  const list = source.replace(/^[\w.-]+#/, "");
  if (/^[^/]*:/.test(list) && !/mergerfs|unionfs/.test(type + source)) return [];
  return list.split(":").map((path) => path.replace(/=(?:RW|RO|NC)\b.*/, "").replace(/^\/?/, "/"));
}

/** Returns the program that mount.fuse(8) runs for a source of the form `PROGRAM#SOURCE`, if it is given as a path. */
const listFusePrograms = ({ source, type }: FstabEntry): readonly string[] =>
  /^fuse(?:blk)?$/.test(type)
    ? (/^([^#]*\/[^#]*)#/.exec(source)?.slice(1) ?? []).map((path) => posix.resolve("/", path))
    : [];

/**
 * Normalises a source such as `//srv/a.img` or `/dev/../srv/a.img`, which would otherwise be mistaken for a network
 * share or a device.
 */
function withPlainSource(entry: FstabEntry): FstabEntry {
  const { source, type } = entry;
  const isDisguised = !hasLocalSource(entry) && source.startsWith("/") && !/^(?:cifs|smb)/.test(type);
  return isDisguised ? { ...entry, source: posix.normalize(source) } : entry;
}

/**
 * Returns a script that fails if another user could replace one of the entry's paths with a symbolic link, which the
 * mount at boot would follow.
 */
export function refuseReplaceablePaths(configured: FstabEntry): Script {
  const entry = withPlainSource({
    ...configured,
    source: resolveMountSource(configured.source, configured.type),
  });
  const paths = [
    entry.path,
    ...(hasLocalSource(entry) ? [entry.source] : []),
    ...findPathsInOptions(entry.options),
  ];
  const reason =
    "is in a directory that other users can change. They could gain root access by replacing it with a symbolic link that is followed at the next boot.";
  return lines([
    walkFunctions,
    ...paths.map((path) => requireTrustedLocation(path, reason)),
    ...fuseSources(entry).map((pattern) => requireTrustedMatches(pattern, reason)),
    requireTrustedTrees(listFusePrograms(entry)),
    refuseUntrustedImage(entry),
  ]);
}

/**
 * Returns a script that fails if another user can modify the image file and the options lack `nosuid` or `nodev`. That
 * user could add setuid programs or device nodes.
 */
function refuseUntrustedImage(entry: FstabEntry): Script {
  const { source, options } = entry;
  const isHarmless = ["nosuid", "nodev"].every((flag) => getFlag(options, flag));
  if (isHarmless || isBind(options) || !hasLocalSource(entry)) return raw("");
  return script`[ ! -f ${source} ] || ( ${requireTrustedTrees([source])} ) ||
  { echo 'To mount an image that another user can modify, add the options "nosuid" and "nodev".' >&2; exit 1; }`;
}

/** Returns a script that mounts an entry. A missing mount point is created, and is removed again if the mount fails. */
export function mountScript(entry: FstabEntry): Script {
  const { source, path, type } = entry;
  const options = effectiveOptions(entry.options);
  const bind = options.filter((one) => isBind([one]));
  const rest = options.filter((one) => !bind.includes(one));
  // When bind-mounting through /proc/self/fd/N, set flags such as `ro` in a separate remount. mount(8) would apply them
  // to the wrong mount, because the descriptor still points to the directory underneath.
  const isSplit = bind.length > 0 && rest.length > 0;
  const isTag = /^[A-Z]+=/.test(source);
  return lines([
    walkFunctions,
    script`exact=`,
    hasLocalSource(entry) ? pinPath(source, "source", 6) : script`source=${source}`,
    exitOnRefusal(path),
    script`[ -f ${path} ] || c3x_cd_create ${path} || c3x_refuse "$c3x_reason"
made=$c3x_created`,
    pinPath(path, "target", 7),
    ...(isTag ? [script`[ -z "$exact" ] || source=$(findfs "$source") || exit`] : []),
    script`options=${options.join(",") || "defaults"}`,
    ...(isSplit ? [script`[ -z "$exact" ] || options=${bind.join(",")}`] : []),
    script`cd /
# shellcheck disable=SC2086 # The variable holds options, or is empty.
mount $exact -t ${type} -o "$options" "$source" "$target" || {
  status=$?
  c3x_cd ${path} && c3x_created=$made && c3x_remove_created
  exit "$status"
}`,
    ...(isSplit
      ? [script`[ -n "$exact" ] || exit 0`, remountScript(entry, ["remount", "bind", ...rest])]
      : []),
  ]);
}

/**
 * Returns a script that remounts an entry. It passes both source and target, so that mount(8) does not merge in the old
 * options from fstab.
 */
export const remountScript = (
  { path, source }: FstabEntry,
  options: readonly string[],
): Script => script`${walkFunctions}
exact=
${pinPath(path, "target", 7)}
# shellcheck disable=SC2086 # The variable holds options, or is empty.
mount $exact -o ${options.join(",")} ${source} "$target"`;

/**
 * Returns a script that unmounts a path. The unmount is never lazy or forced, so a busy file system is an error.
 *
 * An open descriptor would keep the file system busy, so the script uses the name of the mount point in its parent
 * directory. This is safe because a mount point cannot be renamed.
 *
 * @param recursive whether the mount is an `rbind` mount. Its submounts become slaves first, so that the original
 *   mounts are not unmounted too.
 */
export const unmountScript = (path: string, recursive: boolean): Script => script`${walkFunctions}
${exitOnRefusal(path)}
${enterParent(path, true)}
if [ -n "$c3x_shared" ]; then
  umount --no-canonicalize "/proc/self/cwd/$c3x_name"
else
  set -- "$c3x_reached/$c3x_name"
  ${recursive ? script`mount --make-rslave "$1" && umount -R "$1"` : script`umount "$1"`}
fi`;
