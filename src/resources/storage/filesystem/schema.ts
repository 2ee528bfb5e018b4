/**
 * @module Settings of `conn3x_filesystem`.
 */

import {
  absolutePath,
  bool,
  each,
  matching,
  oneOf,
  onRemoveUnused,
  singleLine,
  string,
  stringList,
} from "../../framework/index.ts";
import { deviceMissing, identityError } from "../shared/identity-check.ts";
import { formats } from "./formats.ts";

export type FilesystemSettings = typeof filesystemSettings;

export const filesystemSettings = {
  device: {
    ...absolutePath(() => undefined),
    description:
      "The device, or an existing image file. Prefer a name in `/dev/disk/by-id`: `/dev/sdb` can be another disk after a reboot.",
  },
  type: oneOf(Object.keys(formats), {
    required: true,
    observed: true,
    inheritsHostValue: true,
    description: "`ext2`, `ext3`, `ext4`, `xfs`, `btrfs` or `vfat`.",
  }),
  label: string({
    optional: true,
    observed: true,
    description: "Its label, changed without formatting. Unset: left as it is.",
    check: matching(/^(?:\w[\w.+-]*)?$/, "letters, digits and any of _ . + -"),
  }),
  grow: bool({
    optional: true,
    observed: true,
    default: false,
    description:
      "Whether it is grown when its device has become larger by more than 64 MiB. XFS and Btrfs must be mounted for that. Default false.",
  }),
  mkfs_options: stringList({
    optional: true,
    hostEffect: false,
    description: 'Further arguments of `mkfs`, such as `["-m", "0"]`. Changing them formats nothing.',
    check: each(singleLine),
  }),
  overwrite: string({
    optional: true,
    permissionOnly: true,
    hostEffect: false,
    description:
      "What may be **destroyed** to make room, as the error about an occupied device names it: `ext3`, `gpt partition table`. Anything else stays an error.",
  }),
  overwrite_target: string({
    computed: true,
    hostEffect: false,
    description:
      "The contents that the step's first plan found for `overwrite` to destroy: `UUID=…` or `none`. The first apply destroys nothing else. Null without `overwrite`.",
  }),
  uuid: string({
    computed: true,
    observed: true,
    recorded: true,
    description: "Its UUID, for the `source` of a `mount`. Another UUID on the device is an error.",
  }),
  on_remove: onRemoveUnused("its signature is erased, and **its data is lost**"),
  identity_error: identityError("device"),
  device_missing: deviceMissing,
};
