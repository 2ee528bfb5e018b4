/**
 * @module Settings of `conn3x_mount`.
 */
import {
  absolutePath,
  bool,
  deviceUuid,
  each,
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
import { sameOptions } from "./options.ts";

const path = absolutePath(() => ({ what: "anything", followsLinks: true }));

function checkOption(option: string): string | undefined {
  if (!/^.+$/.test(option) || splitOptions(option)[0] !== option)
    return 'must be one option, as in ["nosuid", "nodev"]';
  if (option.split('"').length % 2 === 0 || option.endsWith("\\"))
    return "must not have an unclosed quote or end with a backslash: mount would ignore the options after it";
  if (/^(?:pass|password2?|secret)=./.test(option))
    return "must not have a password, since every user can read /etc/fstab: use credentials= or secretfile= with a file";
  return /^(?:remount|move)$/.test(option)
    ? "must describe the mount, not an action: it is remounted when needed"
    : undefined;
}

export type MountSettings = typeof mountSettings;

export const mountSettings = {
  path: {
    ...path,
    description: "The mount point. A missing directory is created.",
    check: (value: Plain, show: Show) => (value === "/" ? undefined : path.check?.(value, show)),
  },
  source: string({
    required: true,
    observed: true,
    description:
      "What is mounted: a device, `UUID=…`, `LABEL=…`, `server:/export`, an image file, the directory of a bind mount, or `tmpfs`.",
    check: matching(
      /^[^-~\s"][^"\n]*$/,
      'a device, a tag such as "LABEL=data" without inner quotes, an absolute path or a share',
    ),
  }),
  type: string({
    required: true,
    observed: true,
    description: "Type of the file system: `ext4`, `nfs`, `tmpfs`; `none` for a bind mount.",
    check: (type, show) =>
      type === "swap"
        ? "must be a file system: swap space has the kind swap"
        : matching(/^\w[\w.,-]*$/, 'a type such as "ext4"')(type, show),
  }),
  options: stringList({
    optional: true,
    observed: true,
    default: [],
    description:
      "Mount options. A change remounts. All are compared with fstab; with the live mount `ro`, `nosuid`, `nodev`, `noexec`, `noatime`, `nodiratime` and the `size` of a tmpfs are.",
    check: each(checkOption),
    equivalent: sameOptions,
  }),
  pass: number({
    optional: true,
    observed: true,
    description:
      "When `fsck` checks it at boot: 0 never, 1 first, 2 afterwards. Unset: 0 in a new entry, otherwise left as it is.",
    check: (pass) =>
      Number.isInteger(pass) && pass >= 0 && pass <= 9 ? undefined : "must be a whole number from 0 to 9",
  }),
  mounted: bool({
    optional: true,
    observed: true,
    description:
      "Whether it is mounted now. Default true; with the option `noauto` or `x-systemd.automount` it is left as it is. The options decide about the next boot.",
  }),
  allow_replaceable_paths: bool({
    optional: true,
    hostEffect: false,
    description:
      "Accepts a mount point, a local source or a path in an option such as `lowerdir` in a directory that other users can change, such as a home. They can replace it by a link that the next boot follows, and so become root. Also accepts an image file that they can modify, without the options `nosuid` and `nodev`. Default false: such an entry is not written, and nothing is mounted for it.",
  }),
  uuid: deviceUuid,
  boot_error: string({
    computed: true,
    observed: true,
    description:
      "Why the entry in `/etc/fstab` cannot be mounted at the next boot; null if no reason is known. While it is set, the plan is not empty.",
  }),
  on_remove: onRemove,
  identity_error: identityError("source"),
};
