/** @module Declares the settings of `conn3x_filesystem`. */

import {
  absolutePath,
  bool,
  each,
  matching,
  oneOf,
  onRemoveKeepByDefault,
  singleLine,
  string,
  stringList,
} from "../../framework/index.ts";
import { deviceMissing, identityError } from "../shared/identity-check.ts";
import { formats } from "./filesystem-commands.ts";

export type FilesystemSettings = typeof filesystemSettings;

export const filesystemSettings = {
  device: {
    ...absolutePath({}, { role: "managed" }),
    description:
      "The path of the block device or of an existing image file. Prefer a path in `/dev/disk/by-id`, because a name such as `/dev/sdb` can refer to a different disk after a reboot.",
  },
  type: oneOf(Object.keys(formats), {
    required: true,
    observed: true,
    inheritsHostValue: true,
    description: "The file system type: `ext2`, `ext3`, `ext4`, `xfs`, `btrfs` or `vfat`.",
  }),
  label: string({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The label of the file system. Changing it does not reformat the device. If unset, the existing label is kept.",
    check: matching(/^(?:\w[\w.+-]*)?$/, 'a label that contains only letters, digits, "_", ".", "+" and "-"'),
  }),
  grow: bool({
    optional: true,
    observed: true,
    default: false,
    description:
      "Whether to grow the file system when the device is more than 64 MiB larger than it. XFS and Btrfs file systems must be mounted to be grown. Defaults to `false`.",
  }),
  mkfs_options: stringList({
    optional: true,
    hostEffect: false,
    description:
      'Additional arguments for `mkfs`, such as `["-m", "0"]`. Changing them does not reformat the device.',
    check: each(singleLine),
  }),
  overwrite: string({
    optional: true,
    permissionOnly: true,
    hostEffect: false,
    description:
      "The existing data that Conn3x may **destroy** to format the device: either its type, such as `ext3` or `gpt partition table`, or `UUID=…`. A new step needs the UUID if `device` is an unstable name such as `/dev/sdb`. The error `Device is not blank` shows the value, and any other data still causes it.",
  }),
  overwrite_target: string({
    computed: true,
    hostEffect: false,
    description:
      "The existing data that the new step planned to overwrite or relabel, as `UUID=…` or `none`. If the device contains different data at the first apply, the apply fails and the data is kept. The value is null unless `overwrite` is set, or `label` is set for a device name such as `/dev/sdb`.",
  }),
  uuid: string({
    computed: true,
    observed: true,
    recorded: true,
    description:
      "The UUID of the file system, which you can use in the `source` of a `mount` step. Conn3x reports an error if the device later has a different UUID.",
  }),
  on_remove: onRemoveKeepByDefault("the file system's signature is erased, and **its data is lost**"),
  identity_error: identityError("device"),
  device_missing: deviceMissing,
};
