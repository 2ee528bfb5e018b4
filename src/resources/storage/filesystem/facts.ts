/** @module Detects which file system each device contains, and whether the file system fills the device. */

import {
  buildSectionsScript,
  type FactQuery,
  type FstabEntry,
  fstabPath,
  lines,
  type Planned,
  parseFstab,
  parseSections,
  type Script,
  type Sections,
  script,
} from "../../framework/index.ts";
import {
  type BlockDeviceProbeResult,
  mebibyte,
  parseDevice,
  probeFunction,
} from "../shared/block-devices.ts";
import type { DeviceFacts } from "../shared/device-uuid.ts";
import { formats } from "./filesystem-commands.ts";
import type { FilesystemSettings } from "./schema.ts";

export interface FilesystemFacts extends DeviceFacts {
  readonly device: Exclude<BlockDeviceProbeResult, { state: "unknown" }>;
  /** The file system types whose mkfs program is installed on the host. */
  readonly available: readonly string[];
  /** Whether the device is larger than its file system. The sizes are measured only if `grow` is set. */
  readonly hasRoom: boolean;
  /** All entries of the host's fstab. */
  readonly fstab: readonly FstabEntry[];
}

/**
 * The device to query, and the type of its file system. The type is given only if the file system's size must be
 * measured, and is empty otherwise.
 */
export type FilesystemQueryKey = readonly [device: string, measured: string];

/**
 * A file system is only grown if its device has more than this many unused bytes. A small remainder may be unusable,
 * because it cannot hold a whole block group.
 */
const growthThreshold = 64 * mebibyte;

export const filesystemFacts: FactQuery<FilesystemFacts, FilesystemQueryKey, Planned<FilesystemSettings>> = {
  subject: ({ device, type, grow }) => [device, grow === true && typeof type === "string" ? type : ""],
  buildScript: (subjects) =>
    buildSectionsScript(script`${probeFunction}
c3x_probe_devices ${subjects.map(([device]) => device)}
c3x_show ${fstabPath}
c3x_programs ${Object.keys(formats).map((type) => `mkfs.${type}`)}
${lines(subjects.flatMap(buildSizeQuery))}`),
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const available = Object.keys(formats).filter((type) => sections.hasProgram(`mkfs.${type}`));
    const fstab = parseFstab(sections.get(fstabPath) ?? "");
    return subjects.map(([path, measured]) => {
      const device = parseDevice(sections, path);
      if (device.state === "unknown") return { state: "unreadable", why: device.why };
      const room =
        device.state === "used" && device.type === measured ? getUnusedBytes(sections, path, measured) : 0;
      if (Number.isNaN(room))
        return {
          state: "unreadable",
          why: `has a file system whose size could not be read. Check that ${formats[measured]!.package} is installed`,
        };
      return { state: "present", facts: { device, available, hasRoom: room > growthThreshold, fstab } };
    });
  },
};

function buildSizeQuery([device, type]: FilesystemQueryKey): readonly Script[] {
  const growth = formats[type]?.growth;
  if (growth === undefined) return [];
  return [
    script`device=${device}
if [ -b "$device" ] || [ -f "$device" ]; then
  c3x_section "capacity $device"
  if [ -b "$device" ]; then blockdev --getsize64 "$device"; else stat -L -c %s "$device"; fi
  c3x_section "size $device"
  ${growth.measure} 2>/dev/null
fi`,
  ];
}

/** Returns the device size minus the file system size, in bytes, or NaN if either size could not be read. */
function getUnusedBytes(sections: Sections, device: string, type: string): number {
  const output = sections.get(`size ${device}`) ?? "";
  const factors = formats[type]?.growth?.factors.map((pattern) => Number(pattern.exec(output)?.[1]));
  if (factors === undefined) return 0;
  return Number.parseInt(sections.get(`capacity ${device}`) ?? "", 10) - factors.reduce((a, b) => a * b);
}
