/**
 * @module Lists the commands that label, measure and grow each file system type. In these scripts, `$device` is the
 * device and `$point` is its mount point, which is empty if the device is not mounted.
 */
import { type Script, script } from "../../framework/index.ts";

/** The commands and limits of one file system type. */
export interface FilesystemTypeCommands {
  /** The name of the package that provides the file system's tools. */
  readonly package: string;
  /** The mkfs option that sets the label, such as `-L`. */
  readonly labelOption: string;
  /** The maximum length of a label in bytes. */
  readonly maxLabelLength: number;
  readonly relabel: (label: string) => Script;
  /** The commands that measure and grow the file system, or undefined if it cannot be grown. */
  readonly growth?: {
    /**
     * A script that prints details about the file system. The regular expressions in `factors` extract numbers such as
     * the block count and block size from its output. Multiplying them gives the size in bytes.
     */
    readonly measure: Script;
    readonly factors: readonly RegExp[];
    readonly grow: Script;
  };
}

const requireMounted = script`[ -n "$point" ] || { echo 'this file system must be mounted before it can be grown' >&2; exit 1; }`;

const ext: FilesystemTypeCommands = {
  package: "e2fsprogs",
  labelOption: "-L",
  maxLabelLength: 16,
  relabel: (label) => script`tune2fs -L ${label} "$device"`,
  growth: {
    measure: script`dumpe2fs -h "$device"`,
    factors: [/^Block count: +(\d+)/m, /^Block size: +(\d+)/m],
    // resize2fs(8) requires an unmounted file system to be checked first. e2fsck(8) exits with status 1 if it corrected
    // errors.
    grow: script`[ -n "$point" ] || e2fsck -f -p "$device" || [ $? = 1 ] || exit
resize2fs "$device"`,
  },
};

export const formats: Readonly<Record<string, FilesystemTypeCommands>> = {
  ext2: ext,
  ext3: ext,
  ext4: ext,
  xfs: {
    package: "xfsprogs",
    labelOption: "-L",
    maxLabelLength: 12,
    relabel: (
      label,
    ) => script`if [ -n "$point" ]; then xfs_io -c ${label === "" ? "label -c" : `label -s ${label}`} "$point"
else xfs_admin -L ${label === "" ? "--" : label} "$device"
fi`,
    growth: {
      measure: script`xfs_info "$device"`,
      factors: [/^data .*blocks=(\d+)/m, /^data .*bsize=(\d+)/m],
      grow: script`${requireMounted}; xfs_growfs "$point"`,
    },
  },
  btrfs: {
    package: "btrfs-progs",
    labelOption: "-L",
    maxLabelLength: 255,
    relabel: (label) => script`btrfs filesystem label "\${point:-$device}" ${label}`,
    growth: {
      measure: script`btrfs inspect-internal dump-super "$device"`,
      factors: [/^dev_item\.total_bytes\s+(\d+)/m],
      grow: script`${requireMounted}
id=$(btrfs inspect-internal dump-super "$device" | sed -n 's/^dev_item\.devid[[:space:]]*//p')
btrfs filesystem resize "$id:max" "$point" && btrfs filesystem sync "$point"`,
    },
  },
  vfat: {
    package: "dosfstools",
    labelOption: "-n",
    maxLabelLength: 11,
    relabel: (label) => (label === "" ? script`fatlabel -r "$device"` : script`fatlabel "$device" ${label}`),
  },
};
