/**
 * @module Computes the sizes of logical volumes, and builds the operations that create and extend them. See lvcreate(8)
 * and lvextend(8).
 */

import {
  type Desired,
  knownEntries,
  type Operation,
  parseSize,
  type Script,
  script,
  slowScript,
} from "../../framework/index.ts";
import type { VolumeGroup } from "./facts.ts";
import type { LvmSettings } from "./schema.ts";
import { requireLvmUuid } from "./uuid-tracking.ts";

/**
 * Returns the minimum size in bytes that satisfies a logical volume's configured size. As in LVM, an absolute size is
 * rounded up to whole extents, and a `%VG` size is rounded down. Returns 0 for a `%FREE` size.
 */
export function minimumSize(size: string, { extent, size: total }: VolumeGroup): number {
  if (size.endsWith("%VG")) return Math.floor(((total / extent) * Number.parseInt(size, 10)) / 100) * extent;
  return Math.ceil((parseSize(size) ?? 0) / extent) * extent;
}

/** Returns the names of the configured volumes that exist, but must be activated. */
export function findInactiveVolumes(
  { volumes, lvcreate_options }: Pick<Desired<LvmSettings>, "volumes" | "lvcreate_options">,
  group: VolumeGroup | undefined,
): readonly string[] {
  if (/(?:^| )(?:-a|--activate)[ =]?l?n\b/.test(lvcreate_options?.join(" ") ?? "")) return [];
  return knownEntries(volumes).flatMap(([name]) => (group?.volumes.get(name)?.needsActivation ? [name] : []));
}

export const lvmScript = (purpose: string, body: Script): Operation =>
  slowScript(purpose, script`export LVM_SUPPRESS_FD_WARNINGS=1; ${body}`, { work: "lvm" });

/**
 * Returns the operations that activate inactive logical volumes, create missing ones and extend those that are too small.
 *
 * @param group the volume group, or undefined if the same apply creates it
 * @param groupGrows whether the apply adds devices first, which increases all `%VG` sizes
 */
export function volumeOperations(
  desired: Desired<LvmSettings>,
  group: VolumeGroup | undefined,
  groupGrows: boolean,
): readonly Operation[] {
  const { name } = desired;
  const takesRest = (size: string) => Number(size.endsWith("%FREE"));
  // Activation comes first, because the file system of an inactive volume cannot be grown with the volume.
  const activations = findInactiveVolumes(desired, group).map((volume) =>
    lvmScript(
      `activate the logical volume ${name}/${volume}`,
      script`${requireLvmUuid(`${name}/${volume}`, group!.volumes.get(volume)!)}
lvchange --activate y ${`${name}/${volume}`}`,
    ),
  );
  const allocations = knownEntries(desired.volumes)
    .toSorted(([, a], [, b]) => takesRest(a) - takesRest(b))
    .flatMap(([volume, size]) => {
      const present = group?.volumes.get(volume)?.size;
      if (group === undefined || present === undefined) return [createVolume(desired, volume, size, group)];
      const mayGrow = present < minimumSize(size, group) || (groupGrows && size.endsWith("%VG"));
      return mayGrow ? [extendVolume(name, volume, size, group)] : [];
    });
  return [...activations, ...allocations];
}

function createVolume(
  { name, lvcreate_options }: Desired<LvmSettings>,
  volume: string,
  size: string,
  group: VolumeGroup | undefined,
): Operation {
  const amount = size.includes("%") ? ["-l", size] : ["-L", `${Math.ceil(parseSize(size)! / 1024)}k`];
  return lvmScript(
    `create the logical volume ${name}/${volume}`,
    script`${group === undefined ? [] : requireLvmUuid(name, group)}
lvcreate --yes -n ${volume} ${amount} ${lvcreate_options ?? []} ${name}`,
  );
}

function extendVolume(name: string, volume: string, size: string, group: VolumeGroup): Operation {
  const extents = size.endsWith("%VG")
    ? script`$(($(vgs --noheadings -o vg_extent_count ${name}) * ${Number.parseInt(size, 10)} / 100))`
    : minimumSize(size, group) / group.extent;
  const path = `${name}/${volume}`;
  const present = group.volumes.get(volume)!;
  return lvmScript(
    `extend the logical volume ${path}`,
    script`extents=${extents}
[ "$extents" -gt ${present.size / group.extent} ] || exit 0
${requireLvmUuid(path, present)}
case $(blkid -p -s TYPE -o value ${`/dev/${path}`} 2>/dev/null) in
  ext[234] | xfs) lvextend --resizefs -l "$extents" ${path} ;;
  *) lvextend -l "$extents" ${path} ;;
esac`,
  );
}
