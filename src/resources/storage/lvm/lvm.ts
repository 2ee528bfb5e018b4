/**
 * @module Defines `conn3x_lvm`, which manages a volume group and its logical volumes.
 *
 * It avoids these bugs of similar tools:
 * - The second run tries to shrink a volume whose size LVM rounded up (ansible/ansible#29201).
 * - The second run interprets `100%FREE` as a size of zero (ansible/ansible-modules-extras#3527).
 * - A volume with `50%VG` is extended again on every run (ansible-collections/community.general#290).
 * - A volume is shrunk below the size of its file system (ansible/ansible#29194).
 */

import {
  type ApplyRequest,
  type DeleteRequest,
  type Diagnostic,
  didYouMean,
  errorAt,
  excerpt,
  formatSize,
  knownEntries,
  knownStrings,
  markPersistentIfMisspelled,
  missingProgramError,
  nameImport,
  type Operation,
  type PartialValues,
  type Planned,
  quickScript,
  type ReadRequest,
  reportKept,
  reportReadFailure,
  type Settings,
  script,
  warningAt,
} from "../../framework/index.ts";
import { warnIfInFstab } from "../mount/fstab.ts";
import { claimDeviceContent } from "../shared/block-devices.ts";
import { type DevicePreconditionRequest, defineStorageStep } from "../shared/identity-check.ts";
import { type LvmFacts, lvmFacts, type VolumeGroup } from "./facts.ts";
import { type LvmSettings, lvmSettings } from "./schema.ts";
import { describeLvmMismatch, recordUuids, requireLvmUuid } from "./uuid-tracking.ts";
import { findInactiveVolumes, lvmScript, minimumSize, volumeOperations } from "./volumes.ts";

export const lvmKind = defineStorageStep(
  {
    name: "lvm",
    inImage: "refuse",
    description:
      "Manages an LVM volume group and its logical volumes, which appear as `/dev/GROUP/VOLUME`. An update can add devices and volumes or extend a volume, but never shrinks a volume. Devices and volumes that are not listed in the step are left in place, even if they were listed before.",
    example: `step "volumes" {
  lvm {
    name    = "data"
    devices = ["/dev/disk/by-id/virtio-data"]
    volumes = { database = "20G", logs = "10%VG" }
  }
}`,
    settings: lvmSettings,
    occupies: {
      id: { from: ["name"], format: ({ settings }) => settings.name },
      lock: () => "lvm",
      claims: ({ settings: { name, devices } }) =>
        knownStrings(devices).map((device) => claimDeviceContent(device, `volume group ${name}`, "devices")),
    },
    read: {
      query: lvmFacts,
      exists: ({ facts, settings }) => facts.groups.has(settings.name),
      values: readValues,
      differences: {
        inactive_volumes: ({ found: { inactive_volumes } }) =>
          typeof inactive_volumes === "string"
            ? [
                {
                  text: `These logical volumes are inactive: ${excerpt(inactive_volumes)}.`,
                  remedy: "They will be activated.",
                },
              ]
            : [],
      },
      onFailure: reportReadFailure("volume group"),
    },
    plan: {
      modify({ diff }) {
        diff.setNew("inactive_volumes", null);
        if (diff.hasChange("devices")) diff.setNewComputed("device_uuids");
        if (diff.hasChange("volumes")) diff.setNewComputed("volume_uuids");
      },
      check: ({ known, facts }) => known && warnOfLargerVolumes(known, facts),
    },
    apply: applyGroup,
    delete: removeGroup,
    removal: {
      describe: describeKeptVolumes,
      dataLoss: {
        location: "the logical volumes",
        onDelete: ({ prior }) => knownEntries(prior.volumes).length > 0,
      },
    },
    import: nameImport,
  },
  {
    setting: "devices",
    resolvedBy: ["name"],
    mismatch: describeLvmMismatch,
    isDetached,
    findPreconditionError,
  },
);

/**
 * Returns whether the volume group may be missing only because its disks are detached. A missing group is considered
 * deleted only if all of its configured devices are present and unused.
 */
function isDetached(facts: LvmFacts, { name, devices }: Planned<LvmSettings>): boolean {
  const paths = knownStrings(devices);
  const isDeleted =
    paths.length > 0 && paths.every((path) => explainUnusableDevice(path, facts) === undefined);
  return !facts.groups.has(name) && !isDeleted;
}

/** Returns the configured devices that are not in the volume group. */
const newDevices = ({ name, devices }: Planned<LvmSettings>, facts: LvmFacts): readonly string[] =>
  knownStrings(devices).filter((path) => {
    const device = facts.devices.get(path);
    return device?.state !== "member" || device.group !== name;
  });

function readValues({
  settings,
  facts,
  isIgnored,
}: ReadRequest<LvmSettings, LvmFacts>): PartialValues<LvmSettings> {
  const group = facts.groups.get(settings.name);
  if (group === undefined) return {};
  const missing = new Set(newDevices(settings, facts));
  const volumes = knownEntries(settings.volumes).flatMap(([name, size]) => {
    const bytes = group.volumes.get(name)?.size;
    return bytes === undefined ? [] : [[name, bytes < minimumSize(size, group) ? formatSize(bytes) : size]];
  });
  return {
    ...recordUuids(settings, group, facts),
    inactive_volumes: (!isIgnored("volumes") && findInactiveVolumes(settings, group).join(", ")) || null,
    devices: settings.devices?.filter((path) => !missing.has(path)),
    volumes: settings.volumes && Object.fromEntries(volumes),
  };
}

function findPreconditionError({
  desired,
  facts,
}: DevicePreconditionRequest<LvmSettings, LvmFacts>): Diagnostic | undefined {
  if (!facts.installed) return missingProgramError("name", "pvs", "lvm2");
  const added = newDevices(desired, facts);
  const unusable = added.flatMap((path) => explainUnusableDevice(path, facts) ?? []);
  if (unusable.length > 0)
    return errorAt(
      "devices",
      "unusable-physical-volume",
      "Cannot add device to volume group",
      unusable.join("\n"),
    );
  if (added.length > 0) return undefined;
  const { name } = desired;
  const group = facts.groups.get(name);
  if (group === undefined) {
    const hint = didYouMean(name, facts.groups.keys());
    const detail = `The volume group ${name} does not exist on the host.${hint} Set "devices" to create it.`;
    return markPersistentIfMisspelled(
      hint !== "",
      errorAt("name", "volume-group-not-found", "Volume group not found", detail),
    );
  }
  const needed = knownEntries(desired.volumes)
    .map(([volume, size]) => Math.max(0, minimumSize(size, group) - (group.volumes.get(volume)?.size ?? 0)))
    .reduce((a, b) => a + b, 0);
  if (needed <= group.free) return undefined;
  const detail = `The logical volumes need an additional ${formatSize(needed)}, but the volume group ${name} has only ${formatSize(group.free)} free. Add a device, or reduce the volume sizes.`;
  return errorAt("volumes", "insufficient-space", "Not enough space", detail);
}

function explainUnusableDevice(path: string, { devices }: LvmFacts): string | undefined {
  const device = devices.get(path) ?? { state: "missing" };
  switch (device.state) {
    case "blank":
      return undefined;
    case "member":
      return device.group === "" ? undefined : `${path} already belongs to the volume group ${device.group}.`;
    case "missing":
      return `The device ${path} does not exist on the host. Run "lsblk -p" on the host to list its devices.`;
    case "unknown":
      return `${path} ${device.why}.`;
    case "used":
      return `${path} already contains data (${device.type}). If you no longer need the data, erase the device with "wipefs -a".`;
  }
}

function warnOfLargerVolumes(desired: Settings<LvmSettings>, { groups }: LvmFacts): readonly Diagnostic[] {
  const group = groups.get(desired.name);
  if (group === undefined) return [];
  return knownEntries(desired.volumes).flatMap(([volume, size]) => {
    const bytes = group.volumes.get(volume)?.size ?? 0;
    if (size.includes("%") || bytes <= minimumSize(size, group)) return [];
    const detail = `The logical volume ${volume} is ${formatSize(bytes)}, which is larger than the configured ${size}. Conn3x does not shrink volumes, because that can destroy data. Configure the current size, or run "lvreduce --resizefs" on the host.`;
    return [warningAt("volumes", "volume-shrink-refused", "Logical volume will not be shrunk", detail)];
  });
}

function applyGroup({ desired, facts }: ApplyRequest<LvmSettings, LvmFacts>): readonly Operation[] {
  const { name } = desired;
  const group = facts.groups.get(name);
  const added = newDevices(desired, facts);
  const verb = group === undefined ? "create" : "extend";
  // Omit --yes deliberately, so that LVM refuses a device that was formatted after it was probed.
  const addDevices = lvmScript(
    `${verb} the volume group ${name}`,
    script`${group === undefined ? [] : requireLvmUuid(name, group)}
${`vg${verb}`} ${name} ${added} </dev/null`,
  );
  return [...(added.length > 0 ? [addDevices] : []), ...volumeOperations(desired, group, added.length > 0)];
}

/** Names the logical volumes that prevent the removal of the volume group. */
function describeKeptVolumes({
  prior,
  facts,
}: Pick<DeleteRequest<LvmSettings, LvmFacts>, "prior" | "facts">): readonly string[] {
  if (prior.devices === null) return [];
  const listed = new Map(knownEntries(prior.volumes));
  return [...(facts.groups.get(prior.name)?.volumes.keys() ?? [])]
    .filter((volume) => !listed.has(volume))
    .map(
      (volume) =>
        `keeps /dev/${prior.name}/${excerpt(volume)} and its volume group, because the step does not list this volume`,
    );
}

function removeGroup({ prior, facts }: DeleteRequest<LvmSettings, LvmFacts>): readonly Operation[] {
  const { name } = prior;
  const group = facts.groups.get(name);
  if (group === undefined) return [];
  const volumes = knownEntries(prior.volumes).filter(([volume]) => group.volumes.has(volume));
  const removals = volumes.flatMap(([volume]) => [
    warnIfInFstab(`/dev/${name}/${volume}`),
    removeVolume(name, volume, group),
  ]);
  const foreign = new Set(newDevices(prior, facts));
  const devices = (prior.devices ?? []).filter((path) => !foreign.has(path));
  if (devices.length === 0) return removals;
  if (volumes.length < group.volumes.size)
    return [...removals, quickScript("keep the volume group", reportKept)];
  return [
    ...removals,
    lvmScript(
      `remove the volume group ${name}`,
      script`${requireLvmUuid(name, group)}
vgremove ${name} </dev/null && pvremove ${devices}`,
    ),
  ];
}

/**
 * Returns an operation that removes a logical volume. It fails if snapshots or thin volumes depend on the volume,
 * because `lvremove --yes` would remove them too.
 */
const removeVolume = (group: string, volume: string, { volumes }: VolumeGroup): Operation =>
  lvmScript(
    `remove the logical volume ${group}/${volume}`,
    script`others=$(lvs --noheadings -o lv_name -S ${`origin="${volume}" || pool_lv="${volume}"`} ${group}) || exit
# shellcheck disable=SC2086 # Splitting the list joins the names on one line.
[ -z "$others" ] || { echo 'remove the volumes that depend on it first:' $others >&2; exit 1; }
${requireLvmUuid(`${group}/${volume}`, volumes.get(volume)!)}
lvremove --yes ${`${group}/${volume}`}`,
  );
