/**
 * @module Parses `/etc/fstab` and the paths in mount options. See fstab(5) and mount(8).
 */
import { normalizeSlashes } from "../paths/settings.ts";
import { splitWords } from "../tool-output.ts";

export const fstabPath = "/etc/fstab";

export interface FstabEntry {
  readonly source: string;
  readonly path: string;
  readonly type: string;
  readonly options: readonly string[];
  readonly dump: number;
  readonly pass: number;
}

/** Decodes the octal escapes in an fstab field, such as `\040` for a space. */
export const unescapeField = (field: string): string =>
  field.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

/**
 * Splits a comma-separated list of mount options. Commas inside quotes, as in an SELinux context, are not separators.
 */
export const splitOptions = (text: string): readonly string[] => text.match(/(?:"[^"]*"|[^,])+/g) ?? [];

/** Parses one line of fstab. Returns undefined for a comment or a line with fewer than three fields. */
export function parseFstabEntry(line: string): FstabEntry | undefined {
  const [source, path, type, options = "", dump, pass] = splitWords(line).map(unescapeField);
  if (/^\s*#/.test(line) || source === undefined || path === undefined || type === undefined)
    return undefined;
  return {
    source: source.replace(/^(\w+)="(.*)"$/, "$1=$2"),
    path: normalizeSlashes(path),
    type,
    options: splitOptions(options),
    dump: Number(dump) || 0,
    pass: Number(pass) || 0,
  };
}

export const parseFstab = (text: string): readonly FstabEntry[] =>
  text.split("\n").flatMap((line) => parseFstabEntry(line) ?? []);

/**
 * Matches network file system types. systemd mounts them under `remote-fs.target`, whose failure does not stop the
 * boot.
 */
const networkType =
  /^(?:fuse\.)?(?:nfs4?|cifs|smb3|smbfs|sshfs|ceph|glusterfs|davfs|lustre|gfs2?|ocfs2|afs)$/;

/** Returns whether the boot fails if the entry cannot be mounted. */
export function isRequiredAtBoot({ type, options }: FstabEntry): boolean {
  const isOptional = options.some((one) => ["nofail", "_netdev", "x-systemd.automount"].includes(one));
  const isManual = options.findLast((one) => one === "auto" || one === "noauto") === "noauto";
  return !isOptional && !isManual && !networkType.test(type);
}

/**
 * Returns the layer directories from overlayfs mount options. Lower layers are separated by colons, and special
 * characters may be quoted or escaped with a backslash.
 */
export const overlayLayers = (options: readonly string[]): readonly string[] =>
  options
    .flatMap((option) => /^(?:lower|upper|work|data)dir\+?=(.*)/.exec(option)?.[1] ?? [])
    .flatMap((list) => list.replaceAll('"', "").match(/(?:\\.|[^:\\])+/g) ?? [])
    .map((layer) => layer.replace(/\\(.)/g, "$1"));

/** Matches the options whose values are not files on the host, such as a path inside the mounted file system. */
const internalPathOption = /^(?:subvol|(?:X-mount\.)?subdir|pre(?:fix)?path|aname|comment|x-[\w.-]+)=/;

/**
 * Returns the host paths in mount options: overlayfs layers, credentials files, and any other value that is an absolute
 * path or a list of them. Relative paths are resolved from `/`, which is the working directory of a mount at boot.
 */
export const findPathsInOptions = (options: readonly string[]): readonly string[] =>
  options.flatMap((option) => {
    const files =
      /^(?:cred(?:entials)?|secretfile)="?([^"]*)/.exec(option)?.slice(1) ?? overlayLayers([option]);
    if (files.length > 0) return files.map((path) => path.replace(/^\/?/, "/"));
    const value = /^[^=]+="?(\/[^"]*)/.exec(option)?.[1];
    if (value === undefined || internalPathOption.test(option)) return [];
    return [...new Set([value, ...value.split(":")])].filter((path) => path.startsWith("/"));
  });

/** Matches the local file system types whose source is a name, such as a ZFS dataset. */
const namedSourceType = /^(?:zfs|9p|virtiofs|vboxsf|tmpfs|overlay|fuse(?:\..*)?)$/;

/**
 * Returns the absolute form of a source that mount(8) would open as a relative path at boot. Other sources, such as tags
 * and network shares, are returned unchanged.
 */
export const resolveMountSource = (source: string, type: string): string =>
  /^(?:\/|[A-Z]+=|[^/]*:|$)/.test(source) || networkType.test(type) || namedSourceType.test(type)
    ? source
    : `/${source}`;

/** Common file system types that `/proc/filesystems` may not list, for example because their module is not loaded yet. */
export const commonFileSystemTypes: readonly string[] =
  "auto none bind ext2 ext3 ext4 xfs zfs jfs efs btrfs f2fs vfat exfat ntfs ntfs3 nfs nfs4 cifs smb3 ceph udf".split(
    " ",
  );
