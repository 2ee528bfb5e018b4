/** @module Reads the active mounts on a path and the fstab entries for that path. */

import {
  defineSystemQuery,
  definiteValue,
  type FstabEntry,
  fstabPath,
  knownStrings,
  lines,
  memoizeParser,
  normalizeSlashes,
  type Planned,
  type ResolvedDirectory,
  ResponseError,
  raw,
  type Sections,
  script,
  splitNonEmptyLines,
  splitWords,
  type TextFile,
} from "../../framework/index.ts";
import { parseDevice, probeFunction } from "../shared/block-devices.ts";
import type { DeviceFacts } from "../shared/device-uuid.ts";
import mountLibrary from "./facts.sh";
import { escapeField, fstabEntries, type LiveMount, parseMountinfo } from "./fstab.ts";
import { isBind } from "./options.ts";
import type { MountSettings } from "./schema.ts";

export interface MountFacts extends DeviceFacts, ResolvedDirectory {
  readonly fstab: TextFile;
  /** The value of the `source` setting for which these facts were gathered. */
  readonly source: string;
  /** The configured file system type. */
  readonly type: string;
  /** Whether a mount helper for this file system type, such as `mount.nfs`, is installed on the host. */
  readonly hasMountHelper: boolean;
  readonly mountPointMissing: boolean;
  /**
   * The fstab entries for the mount point, normally at most one. If no entry has exactly this path, entries that reach
   * the same directory through a symbolic link are used instead.
   */
  readonly entries: readonly FstabEntry[];
  /** The active mount of the configured source on the path, or undefined if it is not mounted. */
  readonly live: LiveMount | undefined;
  /** Other file systems that are mounted on the same path, either on top of the configured one or instead of it. */
  readonly foreign: readonly LiveMount[];
  /**
   * The topmost of several file systems on the path, unless it is the only one that matches the source. It may cover the
   * step's own mount, and umount(8) and remounts can only reach the topmost one.
   */
  readonly cover: LiveMount | undefined;
  /** The other paths on which the same device is mounted. */
  readonly elsewhere: readonly string[];
  readonly sourceMissing: boolean;
  /** Whether the path is a directory with content that a mount would hide. */
  readonly hasContent: boolean;
  readonly mounts: readonly LiveMount[];
  /** The file system types that the kernel has loaded. */
  readonly types: readonly string[];
}

export type MountQueryKey = readonly [
  path: string,
  source: string,
  type: string,
  bind: boolean,
  hasOffset: boolean,
];

/**
 * Returns the device node or local path of a mount source, or undefined for a network share or a name such as `tmpfs`.
 */
function getSourceNode(source: string): string | undefined {
  const [, tag, value] = /^(UUID|LABEL|PARTUUID|PARTLABEL|ID)=(.*)/.exec(source) ?? [];
  if (tag !== undefined) return `/dev/disk/by-${tag.toLowerCase()}/${value}`;
  return /^\/(?!\/)/.test(source) ? source : undefined;
}

/** Shell code that appends a mount's device or image file to `$@`, so that a single `blkid` call can probe them all. */
const collectSource = script`if [ -b "$node" ] || [ -f "$node" ]; then set -- "$@" "$node"; fi`;

function buildMountQuery([path, source, type, bind, hasOffset]: MountQueryKey) {
  const node = type.startsWith("fuse.") ? undefined : getSourceNode(source);
  return lines([
    script`c3x_read_mount_point ${[path, escapeField(path)]}`,
    ...(node === undefined ? [] : [script`c3x_resolve_source ${[source, node]}`]),
    ...(node === undefined || bind || hasOffset ? [] : [collectSource]),
    script`c3x_programs ${`mount.${type}`}`,
    ...(node === source
      ? [
          script`# shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
if ! [ -b ${source} ] && [ ${source} -ef ${path} ]; then c3x_section ${`bound ${source} ${path}`}; fi`,
        ]
      : []),
  ]);
}

const readMounts = memoizeParser((sections: Sections) => parseMountinfo(sections.get("mountinfo") ?? ""));

export const mountFacts = defineSystemQuery<MountFacts, MountQueryKey, Planned<MountSettings>>({
  subject: ({ path, source, type, options }) => [
    normalizeSlashes(path),
    definiteValue(source) ?? "",
    definiteValue(type) ?? "",
    isBind(knownStrings(options)),
    knownStrings(options).some((option) => option.startsWith("offset=")),
  ],
  files: () => [fstabPath],
  buildScript: (subjects) =>
    lines([
      raw(mountLibrary),
      probeFunction,
      script`c3x_show /proc/filesystems; set --`,
      ...subjects.map(buildMountQuery),
      script`c3x_probe_devices "$@"`,
    ]),
  isTidy: true,
  facts([fstab], sections, subject) {
    const [path, source, type] = subject;
    if (!sections.get("mountinfo"))
      throw new ResponseError("could not be read: the host has no /proc/self/mountinfo");
    const mounts = readMounts(sections);
    const resolve = (point: string) => sections.get(`real ${point}`) ?? point;
    const real = resolve(path);
    const own = fstabEntries(fstab!).filter((entry) => entry.path === path);
    const layers = mounts.filter((mount) => mount.path === real && mount.type !== "autofs");
    const liveIndex = layers.findLastIndex((mount) => matchesSource(mount, subject, sections));
    const isOnlyMatchOnTop =
      layers.findIndex((mount) => matchesSource(mount, subject, sections)) === layers.length - 1;
    const names = splitNonEmptyLines(sections.get(`names ${source}`));
    return {
      fstab: fstab!,
      source,
      type,
      device: findDevice(subject, sections),
      hasMountHelper: sections.hasProgram(`mount.${type}`),
      mountPointMissing: sections.has(`absent ${path}`),
      realPath: real,
      entries: own.length > 0 ? own : fstabEntries(fstab!).filter((entry) => resolve(entry.path) === real),
      live: layers[liveIndex],
      foreign: layers.slice(liveIndex + 1),
      cover: layers.length > 1 && !isOnlyMatchOnTop ? layers.at(-1) : undefined,
      elsewhere: mounts
        .filter((mount) => mount.path !== real && names.includes(mount.source))
        .map((mount) => mount.path),
      sourceMissing: sections.has(`missing ${source}`),
      hasContent: sections.has(`content ${path}`),
      mounts,
      types: splitWords(sections.get("/proc/filesystems")).filter((word) => word !== "nodev"),
    };
  },
});

/** Returns the `blkid` result for a mount's source, or undefined if the source is not a device or an image file. */
function findDevice([, source, , bind, hasOffset]: MountQueryKey, sections: Sections): MountFacts["device"] {
  if (bind || hasOffset) return undefined;
  if (sections.has(`missing ${source}`)) return { state: "missing" };
  const node = sections.get(`resolved ${source}`);
  return node !== undefined && sections.has(`node ${node}`) ? parseDevice(sections, node) : undefined;
}

function matchesSource(mount: LiveMount, subject: MountQueryKey, sections: Sections): boolean {
  const [path, source, wantedType, bind] = subject;
  const type = wantedType || mount.type;
  // Accept any mounted source in two cases: during an import, when `source` is not set yet, and when the kernel reports
  // the root device under the placeholder name /dev/root.
  if (source === "" || (path === "/" && mount.source === "/dev/root")) return true;
  if (sections.has(`bound ${source} ${path}`)) return true;
  if (bind) return false;
  // Match these file systems by type only. Virtual file systems such as tmpfs ignore their source, and FUSE and Ceph do
  // not report the source as it was configured.
  if (/^(?:tmpfs|ramfs|proc|sysfs|devtmpfs|devpts|hugetlbfs|mqueue|bpf|cgroup2|overlay|ceph)$/.test(type))
    return mount.type === type;
  if (/^(?:fuse|glusterfs)/.test(type) && type !== "fuseblk") return mount.type.startsWith("fuse");
  if (type === "efs") return mount.type === "nfs4";
  return (
    normalizeSlashes(mount.source) === normalizeSlashes(source) ||
    splitNonEmptyLines(sections.get(`names ${source}`)).includes(mount.source)
  );
}
