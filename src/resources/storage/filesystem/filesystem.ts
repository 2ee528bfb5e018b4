/**
 * @module Defines `conn3x_filesystem`, which manages a file system on a device.
 *
 * It avoids these bugs of similar tools:
 * - A disk with a partition table is formatted as if it were blank, because it has no file system type.
 * - A failed probe is treated as "no file system".
 * - A `force` option that stays in the configuration reformats the device on every run. In contrast, `overwrite` names
 *   the only type of data that may be destroyed, and a file system of the desired type is never reformatted.
 *
 * Reported in ansible/ansible#29256, ansible-collections/community.general#12500.
 */

import {
  type ApplyRequest,
  type DeleteRequest,
  type Desired,
  type Diagnostic,
  enterParentDirectory,
  errorAt,
  lines,
  missingProgramError,
  type Operation,
  type PartialValues,
  type Problems,
  quickScript,
  type ReadRequest,
  reportKept,
  reportReadFailure,
  requirePrivate,
  type Script,
  type Settings,
  script,
  slowScript,
  type ValidateRequest,
} from "../../framework/index.ts";
import { warnIfInFstab } from "../mount/fstab.ts";
import { type BlockDeviceProbeResult, claimDeviceContent, requireBlank } from "../shared/block-devices.ts";
import { describeUuidMismatch, requireSameUuid, searchForUuid, uuidAlias } from "../shared/device-uuid.ts";
import { type DevicePreconditionRequest, defineStorageStep } from "../shared/identity-check.ts";
import { type FilesystemFacts, filesystemFacts } from "./facts.ts";
import { formats } from "./filesystem-commands.ts";
import {
  findOverwriteMismatch,
  findOverwriteRefusal,
  isOverwritten,
  predictOverwriteTarget,
} from "./overwrite-check.ts";
import { type FilesystemSettings, filesystemSettings } from "./schema.ts";
import { brokenEntryWarnings } from "./stale-fstab-warnings.ts";

export const filesystemKind = defineStorageStep(
  {
    name: "filesystem",
    inImage: "refuse",
    description:
      "Manages a file system on a block device or in an image file. Conn3x formats only blank devices, unless `overwrite` is set. Another file system, a partition table, or an LVM, RAID or LUKS signature is an error.",
    example: `step "data" {
  filesystem {
    device = "/dev/disk/by-id/virtio-data"
    type   = "ext4"
    label  = "data"
    grow   = true
  }
}`,
    settings: filesystemSettings,
    validate: checkFormatLimits,
    occupies: {
      id: { from: ["device"], format: ({ settings }) => settings.device, alias: uuidAlias },
      lock: ({ settings }) => settings.device,
      // Record the UUID of any existing file system, so that applying a saved plan fails if the device has changed.
      // This also matters without reformatting, because adopting a file system may change its label.
      displaces: ({ facts: { device } }) => (device.state === "used" ? [device.uuid] : []),
      claims: ({ settings: { device, type } }) =>
        typeof type === "string" ? [claimDeviceContent(device, type, "type")] : [],
    },
    read: {
      query: filesystemFacts,
      followUp: searchForUuid<FilesystemFacts>(),
      exists: ({ facts }) => facts.device.state === "used",
      values: readValues,
      differences: {
        grow: ({ found }) =>
          found.grow === false
            ? [{ text: "The file system is smaller than its device.", remedy: "It will be grown." }]
            : undefined,
      },
      onFailure: reportReadFailure("device"),
    },
    plan: {
      modify({ diff }) {
        if (diff.hasChange("type")) diff.setNewComputed("uuid");
      },
      check: ({ known, facts }) => known && brokenEntryWarnings(known, facts),
      sideEffects: ({ known, facts }) => known && { text: describeOverwrite(known, facts) },
      predict: predictOverwriteTarget,
    },
    apply: applyFilesystem,
    delete: eraseFilesystem,
    removal: {
      dataLoss: {
        location: "the file system",
        // Decide whether the apply may destroy data. If the device is missing at plan time, an earlier step may still
        // attach it, so assume data loss whenever `overwrite` is set.
        onApply: ({ config: { type, overwrite }, facts }) =>
          facts === undefined || facts.device.state === "missing"
            ? overwrite !== null
            : isOverwritten({ type, overwrite }, facts.device),
      },
    },
    import: { parse: ({ id }) => ({ device: id }) },
  },
  {
    setting: "device",
    mismatch: (facts, { device, uuid }) => describeUuidMismatch(device, uuid, facts),
    isDetached: ({ device }) => device.state === "missing",
    findPreconditionError,
  },
);

function readValues({
  settings,
  facts: { device, hasRoom },
}: ReadRequest<FilesystemSettings, FilesystemFacts>): PartialValues<FilesystemSettings> {
  if (device.state !== "used") return {};
  const { type, uuid, label } = device;
  return { type, uuid, ...(settings.label !== null && { label }), ...(hasRoom && { grow: false }) };
}

function checkFormatLimits({ config: { type, label, grow } }: ValidateRequest<FilesystemSettings>): Problems {
  const format = typeof type === "string" ? formats[type] : undefined;
  if (format === undefined) return [];
  if (typeof label === "string" && label.length > format.maxLabelLength) {
    const detail = `Labels for this file system type are limited to ${format.maxLabelLength} characters. Choose a shorter label.`;
    return [errorAt("label", "label-too-long", "Label is too long", detail)];
  }
  if (grow !== true || format.growth !== undefined) return [];
  return [
    errorAt(
      "grow",
      "filesystem-resize-unsupported",
      "File system cannot be resized",
      'Conn3x cannot grow this type of file system. Remove the "grow" setting.',
    ),
  ];
}

function findPreconditionError({
  desired,
  facts: { device, available },
  prior,
}: DevicePreconditionRequest<FilesystemSettings, FilesystemFacts>): Diagnostic | undefined {
  const { device: path, type } = desired;
  if (device.state === "missing")
    return errorAt(
      "device",
      "device-not-found",
      "Device not found",
      `The device ${path} does not exist on the host. Run "lsblk -p" on the host to list its devices.`,
    );
  const isFormatted = device.state === "used" && device.type === type;
  const refusal =
    device.state === "used" && !isFormatted ? findOverwriteRefusal(desired, device, prior?.uuid) : undefined;
  if (refusal !== undefined) return refusal;
  // On creation, verify that the device still holds the data that the plan said would be changed. Later applies
  // compare the UUID in the state instead.
  const mismatch = prior === undefined ? findOverwriteMismatch(desired, device) : undefined;
  if (mismatch !== undefined) return mismatch;
  if (isFormatted || available.includes(type)) return undefined;
  return missingProgramError("type", `mkfs.${type}`, formats[type]?.package ?? "it");
}

function describeOverwrite(
  desired: Settings<FilesystemSettings>,
  { device }: FilesystemFacts,
): readonly string[] {
  if (device.state !== "used" || device.type === desired.type) return [];
  return isOverwritten(desired, device)
    ? [`DESTROYS all existing data on the device (${device.type})`]
    : [`fails unless the existing data on the device (${device.type}) is erased first`];
}

function applyFilesystem({
  desired,
  facts: { device, hasRoom },
}: ApplyRequest<FilesystemSettings, FilesystemFacts>): readonly Operation[] {
  const path = desired.device;
  if (device.state !== "used" || device.type !== desired.type)
    return [deviceOperation(path, device, "create", buildMkfsScript(desired, device.state === "used"))];
  const format = formats[device.type];
  const operations: Operation[] = [];
  if (format !== undefined && desired.label !== null && desired.label !== device.label)
    operations.push(deviceOperation(path, device, "label", format.relabel(desired.label)));
  if (format?.growth !== undefined && desired.grow === true && hasRoom)
    operations.push(deviceOperation(path, device, "grow", format.growth.grow));
  return operations;
}

/** Erases all signatures from the device. Without `--force`, wipefs(8) refuses to erase a device that is in use. */
const erase = script`wipefs -a "$device" || exit`;

/**
 * Fails unless an image file starts with zeros. Most ordinary files have no signature, so a mistyped path would
 * otherwise be treated as a blank image.
 */
const requireZeros = script`if [ -f "$device" ] && [ "$(head -c 512 "$device" | tr -d '\000' | wc -c)" -gt 0 ]; then
  printf '%s contains data and is not a blank image file\n' "$device" >&2
  exit 1
fi`;

function buildMkfsScript(
  { device, type, label, mkfs_options }: Desired<FilesystemSettings>,
  overwrites: boolean,
): Script {
  const labelled = label !== null && label !== "" ? [formats[type]!.labelOption, label] : [];
  return lines([
    ...(overwrites ? [erase] : [requireBlank(device), requireZeros]),
    script`${`mkfs.${type}`} ${labelled} ${mkfs_options ?? []} "$device" || exit
# A mount in the next step may name the links that udev makes.
if [ -S /run/udev/control ]; then udevadm settle || :; fi`,
  ]);
}

function eraseFilesystem({
  prior,
  facts: { device },
}: DeleteRequest<FilesystemSettings, FilesystemFacts>): readonly Operation[] {
  if (device.state !== "used") return [];
  // The state has no UUID if the apply that created the file system failed.
  const isSame = device.uuid !== "" && device.uuid === prior.uuid;
  if (!isSame) return [quickScript("keep the file system", reportKept)];
  const path = prior.device;
  const checked = script`${requirePrivate("location", [path])} || exit
${erase}`;
  return [warnIfInFstab(path), deviceOperation(path, device, "erase", checked)];
}

const deviceOperation = (
  path: string,
  probed: BlockDeviceProbeResult,
  verb: string,
  body: Script,
): Operation =>
  slowScript(
    `${verb} the file system on ${path}`,
    script`${enterParentDirectory(path, true)}
device=${path}
# The tools see that a device is in use, but not that an image file is.
if [ -f "$device" ] && [ -n "$(losetup -j "$device" 2>/dev/null)" ]; then c3x_refuse 'is attached to a loop device. Unmount and detach it first'; fi
point=$(findmnt -n -f -o TARGET -S "$device" 2>/dev/null)
${requireSameUuid(path, probed)}
${body}`,
    { work: `device ${path}` },
  );
