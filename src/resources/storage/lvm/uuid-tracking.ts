/**
 * @module Records the UUIDs of a volume group and its physical and logical volumes, and compares them with the host.
 */

import {
  knownEntries,
  type PartialValues,
  type Planned,
  type Script,
  type Stored,
  script,
} from "../../framework/index.ts";
import type { LvmFacts, VolumeGroup } from "./facts.ts";
import type { LvmSettings } from "./schema.ts";

/**
 * Returns the UUIDs to store in the state for a volume group and its volumes. A stored UUID is kept while its volume
 * exists. Volumes without a stored UUID get the one from the host.
 */
export function recordUuids(
  stored: Stored<LvmSettings>,
  group: VolumeGroup,
  { devices }: LvmFacts,
): PartialValues<LvmSettings> {
  const members = (stored.devices ?? []).flatMap((path) => {
    const device = devices.get(path);
    return device?.state === "member" && group.physicalVolumes.has(device.uuid) ? [[path, device.uuid]] : [];
  });
  const volumes = knownEntries(stored.volumes).flatMap(([name]) => {
    const volume = group.volumes.get(name);
    return volume === undefined ? [] : [[name, volume.uuid]];
  });
  const keptMembers = knownEntries(stored.device_uuids).filter(([, uuid]) => group.physicalVolumes.has(uuid));
  const keptVolumes = knownEntries(stored.volume_uuids).filter(([name]) => group.volumes.has(name));
  return {
    uuid: stored.uuid ?? group.uuid,
    device_uuids: Object.fromEntries([...members, ...keptMembers]),
    volume_uuids: Object.fromEntries([...volumes, ...keptVolumes]),
  };
}

/**
 * Describes how the LVM UUIDs on the host differ from those in the state, or returns undefined if they match. A deleted
 * volume is not reported here, because it is ordinary drift.
 */
export function describeLvmMismatch(
  facts: LvmFacts,
  recorded: Planned<LvmSettings>,
  target: Planned<LvmSettings>,
): string | undefined {
  const { name, uuid } = recorded;
  if (typeof uuid !== "string") return undefined;
  const group = facts.groups.get(name);
  if (group === undefined) {
    const renamed = [...facts.groups].find(([, other]) => other.uuid === uuid);
    return renamed && `The volume group ${name} with UUID ${uuid} is now named ${renamed[0]}.`;
  }
  if (group.uuid !== uuid)
    return `The volume group ${name} has UUID ${group.uuid}, but the UUID recorded in the state is ${uuid}.`;
  const devices = knownEntries(recorded.device_uuids).flatMap(([path, expected]) => {
    const [device, location] = [facts.devices.get(path), group.physicalVolumes.get(expected)];
    // It is harmless if two physical volumes of the same group swap their device names.
    const isMember = device?.state === "member" && device.group === name;
    return device === undefined || isMember || location === undefined
      ? []
      : [
          `${path} is not in the volume group ${name}. The physical volume that was recorded for this path (UUID ${expected}) is now at ${location}.`,
        ];
  });
  const managed = new Map(knownEntries(target.volumes));
  const volumes = knownEntries(recorded.volume_uuids).flatMap(([volume, expected]) => {
    const actual = group.volumes.get(volume)?.uuid ?? expected;
    return actual === expected || !managed.has(volume)
      ? []
      : [
          `The logical volume ${name}/${volume} has UUID ${actual}, but the UUID recorded in the state is ${expected}.`,
        ];
  });
  return [...devices, ...volumes].join(" ") || undefined;
}

/**
 * Returns a script that fails if a volume group or logical volume no longer has the given UUID. Run it immediately
 * before modifying that group or volume.
 *
 * @param name `GROUP` for a volume group, or `GROUP/VOLUME` for a logical volume
 */
export function requireLvmUuid(name: string, { uuid }: { readonly uuid: string }): Script {
  const type = name.includes("/") ? "lv" : "vg";
  return script`case $(${`${type}s`} --noheadings -o ${`${type}_uuid`} ${name}) in
  *${uuid}*) ;;
  *) printf '%s\n' ${`${name} no longer has UUID ${uuid}, so it was not changed. Create a new plan.`} >&2; exit 1 ;;
esac`;
}
