/**
 * @module Mounts and unmounts. Where another user could swap a directory for a link meanwhile, mount(8) gets the open directory
 * and not its name.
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
  requireTrustedTrees,
  type Script,
  script,
  walkFunctions,
} from "../../framework/index.ts";
import { effectiveOptions, getFlag, isBind } from "./options.ts";

/** Sets the variable to a name of the path that nobody else can redirect, and `$exact` where mount(8) must take it as it is. */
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

/** Returns the local paths in the source of a FUSE file system: one for bindfs, or mergerfs's branches, separated by colons. */
const fuseSources = ({ source, type }: FstabEntry): readonly string[] =>
  type.startsWith("fuse.") && source.startsWith("/")
    ? source.split(":").filter((path) => path.startsWith("/"))
    : [];

/** Respells a source such as `//srv/a.img` or `/dev/../srv/a.img`, which would otherwise pass for a share or a device. */
function withPlainSource(entry: FstabEntry): FstabEntry {
  const { source, type } = entry;
  const isDisguised = !hasLocalSource(entry) && source.startsWith("/") && !/^(?:cifs|smb)/.test(type);
  return isDisguised ? { ...entry, source: posix.normalize(source) } : entry;
}

/** Fails if a user can replace a path of the entry by a link: at boot nothing pins them. */
export function refuseReplaceablePaths(configured: FstabEntry): Script {
  const entry = withPlainSource(configured);
  const paths = [
    entry.path,
    ...(hasLocalSource(entry) ? [entry.source] : fuseSources(entry)),
    ...findPathsInOptions(entry.options),
  ];
  const reason =
    "is in a directory that other users can change. They could gain root access by replacing it with a symbolic link that is followed at the next boot.";
  return lines([
    walkFunctions,
    ...paths.map((path) => requireTrustedLocation(path, reason)),
    refuseUntrustedImage(entry),
  ]);
}

/** Fails if a user can modify an image file, and so add set-id programs or devices that the options do not disable. */
function refuseUntrustedImage(entry: FstabEntry): Script {
  const { source, options } = entry;
  const isHarmless = ["nosuid", "nodev"].every((flag) => getFlag(options, flag));
  if (isHarmless || isBind(options) || !hasLocalSource(entry)) return raw("");
  return script`[ ! -f ${source} ] || ( ${requireTrustedTrees([source])} ) ||
  { echo 'To mount an image that another user can modify, add the options "nosuid" and "nodev".' >&2; exit 1; }`;
}

/** A mount point that was created for a mount that fails is removed again. */
export function mountScript(entry: FstabEntry): Script {
  const { source, path, type } = entry;
  const options = effectiveOptions(entry.options);
  const bind = options.filter((one) => isBind([one]));
  const rest = options.filter((one) => !bind.includes(one));
  // A bind mount gets its flags by a second call, and by then the open directory is the one that it hides.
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

/** With both source and target, mount(8) does not merge the old options of fstab in. */
export const remountScript = (
  { path, source }: FstabEntry,
  options: readonly string[],
): Script => script`${walkFunctions}
exact=
${pinPath(path, "target", 7)}
# shellcheck disable=SC2086 # The variable holds options, or is empty.
mount $exact -o ${options.join(",")} ${source} "$target"`;

/**
 * Never lazily and never by force: a busy file system is an error. An open directory would keep it busy, so it goes by its name
 * in the directory above; a mount point cannot be renamed.
 *
 * @param recursive for `rbind`. The copies become slaves first, or their originals would be unmounted with them.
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
