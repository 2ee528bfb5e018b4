/**
 * @module Declares the host paths in the source of a mount. mount(8) follows links as root at every boot, so a user who
 * can replace one of them could mount anything.
 */
import { posix } from "node:path";
import {
  type FstabEntry,
  hasUnknown,
  knownStrings,
  type PathRole,
  resolveMountSource,
} from "../../framework/index.ts";
import { getFlag, isBind } from "./options.ts";

type MountSource = Pick<FstabEntry, "source" | "type" | "options">;

const hasLocalSource = ({ source, type, options }: MountSource): boolean =>
  isBind(options) || (/^\/(?!\/|dev\/(?!shm\/))/.test(source) && !type.startsWith("fuse."));

/**
 * Returns the local paths in a FUSE mount's source, which may start with `PROGRAM#`. For example, mergerfs takes a
 * colon-separated list of patterns, each with an optional mode such as `=RW`. `HOST:PATH` is a remote source.
 */
export function listFuseSources({ source, type }: MountSource): readonly string[] {
  if (!/^(?:fuse(?:\.|$)|mergerfs$)/.test(type) || /^[A-Z]+=/.test(source)) return [];
  const list = source.replace(/^[\w.-]+#/, "");
  if (/^[^/]*:/.test(list) && !/mergerfs|unionfs/.test(type + source)) return [];
  return list.split(":").map((path) => path.replace(/=(?:RW|RO|NC)\b.*/, "").replace(/^\/?/, "/"));
}

/** Returns the program that mount.fuse(8) runs for a source of the form `PROGRAM#SOURCE`, if it is given as a path. */
const listFusePrograms = ({ source, type }: MountSource): readonly string[] =>
  /^fuse(?:blk)?$/.test(type)
    ? (/^([^#]*\/[^#]*)#/.exec(source)?.slice(1) ?? []).map((path) => posix.resolve("/", path))
    : [];

/**
 * Normalises a source such as `//srv/a.img` or `/dev/../srv/a.img`, which would otherwise be mistaken for a network
 * share or a device.
 */
function withPlainSource(entry: MountSource): MountSource {
  const { source, type } = entry;
  const isDisguised = !hasLocalSource(entry) && source.startsWith("/") && !/^(?:cifs|smb)/.test(type);
  return isDisguised ? { ...entry, source: posix.normalize(source) } : entry;
}

/** Returns the path of an image file in which its writers could place setuid programs or device nodes. */
function listPrivilegedImage(entry: MountSource): readonly string[] {
  const { source, type, options } = entry;
  const isImage = hasLocalSource(entry) && !isBind(options) && !/^(?:fuse|mergerfs|ecryptfs)$/.test(type);
  return isImage && !["nosuid", "nodev"].every((flag) => getFlag(options, flag)) ? [source] : [];
}

/** Checks whether the source of a mount names a path on the host other than a device. */
export function namesLocalPaths({ source, type, options }: MountSource): boolean {
  const entry = withPlainSource({ source: resolveMountSource(source, type), type, options });
  return hasLocalSource(entry) || listFuseSources(entry).length > 0 || listFusePrograms(entry).length > 0;
}

const defineRole = (role: PathRole["role"], list: (entry: MountSource) => readonly string[]): PathRole => ({
  role,
  select: (source: string, { type, options = null }) =>
    typeof type !== "string" || hasUnknown(options)
      ? []
      : list(
          withPlainSource({ source: resolveMountSource(source, type), type, options: knownStrings(options) }),
        ),
});

/** The roles of the paths in the `source` setting. */
export const sourceRoles: readonly PathRole[] = [
  defineRole("managed", (entry) => [
    ...(hasLocalSource(entry) ? [entry.source] : []),
    ...listFuseSources(entry),
  ]),
  defineRole("read", listPrivilegedImage),
  defineRole("executed", listFusePrograms),
];
