/** @module Reads all volume groups with one `pvs` call and one `lvs` call. See lvmreport(7). */

import {
  buildSectionsScript,
  type FactQuery,
  knownStrings,
  type Planned,
  parseSections,
  type Sections,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import { type BlockDeviceProbeResult, parseDevice, probeFunction } from "../shared/block-devices.ts";
import type { LvmSettings } from "./schema.ts";

/** An LVM volume group on the host. All sizes are in bytes. */
export interface VolumeGroup {
  readonly uuid: string;
  readonly size: number;
  readonly free: number;
  readonly extent: number;
  readonly volumes: ReadonlyMap<string, LogicalVolume>;
  /** The device names of the physical volumes, keyed by UUID. LVM reports a missing device as `[unknown]`. */
  readonly physicalVolumes: ReadonlyMap<string, string>;
}

interface LogicalVolume {
  readonly uuid: string;
  /** The size in bytes. */
  readonly size: number;
  /** Whether the volume has no device although it is not flagged to skip activation. See `lv_attr` in lvs(8). */
  readonly needsActivation: boolean;
}

interface PhysicalVolume {
  readonly state: "member";
  readonly group: string;
  readonly uuid: string;
}

export interface LvmFacts {
  readonly installed: boolean;
  readonly groups: ReadonlyMap<string, VolumeGroup>;
  /** The configured devices, keyed by path. The `group` of an unused physical volume is empty. */
  readonly devices: ReadonlyMap<string, BlockDeviceProbeResult | PhysicalVolume>;
}

const reportOptions = ["--noheadings", "--nosuffix", "--units", "b", "--separator", "|", "-o"];

/**
 * Reads the host's LVM configuration. A step only specifies which devices to probe, because the query always reads all
 * volume groups.
 */
export const lvmFacts: FactQuery<LvmFacts, readonly string[], Planned<LvmSettings>> = {
  subject: ({ devices }) => knownStrings(devices),
  buildScript: (subjects) =>
    buildSectionsScript(script`${probeFunction}
export LVM_SUPPRESS_FD_WARNINGS=1
physical=
if c3x_has pvs; then
  physical=$(pvs ${reportOptions} pv_name,vg_name,vg_size,vg_free,vg_extent_size,vg_uuid,pv_uuid) || exit
  c3x_section pvs; printf '%s\n' "$physical"
  c3x_section lvs; lvs ${reportOptions} vg_name,lv_name,lv_size,lv_uuid,lv_attr || exit
fi
set -f --
for device in ${subjects.flat()}; do
  for row in $physical; do
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
    if [ "$device" -ef "\${row%%|*}" ]; then c3x_section "member $device" "$row"; continue 2; fi
  done
  set -- "$@" "$device"
done
c3x_probe_devices "$@"`),
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const shared = { installed: sections.has("pvs"), groups: parseGroups(sections) };
    const deviceAt = (path: string) => {
      const [, group, , , , , uuid = ""] = sections.get(`member ${path}`)?.split("|") ?? [];
      return group === undefined ? parseDevice(sections, path) : { state: "member" as const, group, uuid };
    };
    return subjects.map((paths) => ({
      state: "present",
      facts: { ...shared, devices: new Map(paths.map((path) => [path, deviceAt(path)])) },
    }));
  },
};

function parseGroups(sections: Sections): ReadonlyMap<string, VolumeGroup> {
  const table = (name: string) => splitNonEmptyLines(sections.get(name)).map((row) => row.trim().split("|"));
  const [physical, logical] = [table("pvs"), table("lvs")];
  const groups = new Map<string, VolumeGroup>();
  for (const [, name, size, free, extent, uuid = ""] of physical) {
    if (!name || groups.has(name)) continue;
    const members = physical.filter(([, , , , , groupUuid]) => groupUuid === uuid);
    const volumes = logical.filter(([group]) => group === name);
    groups.set(name, {
      uuid,
      size: Number(size),
      free: Number(free),
      extent: Number(extent),
      volumes: new Map(
        volumes.map(([, volume = "", bytes, id = "", attributes = ""]) => [
          volume,
          { uuid: id, size: Number(bytes), needsActivation: attributes[4] === "-" && attributes[9] !== "k" },
        ]),
      ),
      physicalVolumes: new Map(members.map(([device = "", , , , , , id = ""]) => [id, device])),
    });
  }
  return groups;
}
