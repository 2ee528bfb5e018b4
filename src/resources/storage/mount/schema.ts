/**
 * @module Settings of `conn3x_mount`.
 */

import {
  absolutePath,
  bool,
  deviceUuid,
  each,
  findPathsInOptions,
  knownStrings,
  liveSetting,
  matching,
  number,
  onRemove,
  type Plain,
  type Show,
  splitOptions,
  string,
  stringList,
} from "../../framework/index.ts";
import { identityError } from "../shared/identity-check.ts";
import { areSameOptions } from "./options.ts";
import { sourceRoles } from "./source-roles.ts";

const path = absolutePath({}, { role: "managed" });

function checkOption(option: string): string | undefined {
  if (!/^.+$/.test(option) || splitOptions(option)[0] !== option)
    return 'must be a single option. List each option separately, as in ["nosuid", "nodev"]';
  if (option.split('"').length % 2 === 0 || option.endsWith("\\"))
    return "must not contain an unclosed quote or end with a backslash, because mount would ignore the options after it";
  if (/^(?:pass|password2?|secret)=./.test(option))
    return "must not contain a password, because every user can read /etc/fstab. Store the password in a file, and use credentials= or secretfile=";
  return /^(?:remount|move)$/.test(option)
    ? "must be a mount option, not an action of the mount command. Conn3x remounts the file system automatically when needed"
    : undefined;
}

export type MountSettings = typeof mountSettings;

export const mountSettings = {
  path: {
    ...path,
    description:
      "The path of the mount point. The directory is created if it does not exist. It may belong to any user, but only trusted users may be able to replace it, because links are followed at every boot. The same applies to a local `source` and to paths in `options`.",
    check: (value: Plain, show: Show) => (value === "/" ? undefined : path.check?.(value, show)),
  },
  source: string({
    hostPath: sourceRoles,
    required: true,
    observed: true,
    description:
      "The file system to mount. This can be a device, `UUID=…`, `LABEL=…`, a share such as `server:/export`, an image file, the source directory of a bind mount, or `tmpfs`. An image file that an untrusted user can write to needs the options `nosuid` and `nodev`.",
    check: matching(
      /^[^-~\s"][^"\n]*$/,
      'a device, an absolute path, a network share, or a tag such as "LABEL=data" with no quotes around its value',
    ),
  }),
  type: string({
    required: true,
    observed: true,
    description: "The file system type, such as `ext4`, `nfs` or `tmpfs`. Use `none` for a bind mount.",
    check: (type, show) =>
      type === "swap"
        ? "must be a file system type. Use a swap step to manage swap space"
        : matching(/^\w[\w.,-]*$/, 'a type such as "ext4"')(type, show),
  }),
  options: stringList({
    hostPath: { role: "managed", select: (options) => findPathsInOptions(knownStrings(options)) },
    optional: true,
    observed: true,
    default: [],
    description:
      "The mount options. Changing them remounts the file system. Drift detection compares all options with `/etc/fstab`. For the active mount, it compares only `ro`, `nosuid`, `nodev`, `noexec`, `noatime`, `nodiratime`, the `size` of a tmpfs, and, if they are configured, `sync`, `lazytime`, `nosymfollow` and the `errors` and `commit` options of ext4.",
    check: each(checkOption),
    equivalent: areSameOptions,
  }),
  pass: number({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The order in which `fsck` checks the file system at boot: 1 for first, 2 for later, or 0 for no check. If unset, a new entry uses 0 and an existing entry keeps its value.",
    check: (pass) =>
      Number.isInteger(pass) && pass >= 0 && pass <= 9 ? undefined : "must be a whole number from 0 to 9",
  }),
  mounted: bool({
    optional: true,
    observed: true,
    description:
      "Whether the file system should be mounted now. Defaults to `true`, unless `options` contains `noauto` or `x-systemd.automount`, in which case both the mounted and the unmounted state are accepted. Mounting at boot depends only on `options`.",
  }),
  live: liveSetting(
    "Whether to mount the file system and test the entry. If false, Conn3x only creates the mount point and writes the entry, and `mounted` has no effect.",
  ),
  uuid: deviceUuid,
  boot_error: string({
    computed: true,
    observed: true,
    description:
      "The reason why the entry in `/etc/fstab` would fail to mount at the next boot, or null if no problem was detected. Every plan shows a change while this attribute is set.",
  }),
  on_remove: onRemove,
  identity_error: identityError("source"),
};
