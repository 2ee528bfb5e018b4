/**
 * @module Ensures that the first apply overwrites or relabels only the data that the plan found on the device. The state
 * has no UUID to compare with yet.
 *
 * The UUID is passed from plan to apply in the `overwrite_target` attribute. Private plan data would not work, because
 * OpenTofu and Terraform plan again during the apply and discard it. A known attribute value, however, is not allowed
 * to change.
 */

import {
  type Desired,
  type Diagnostic,
  errorAt,
  hasUnknown,
  type PartialValues,
  type Planned,
  type PlanRequest,
} from "../../framework/index.ts";
import type { BlockDeviceProbeResult } from "../shared/block-devices.ts";
import { isUnstableName } from "../shared/device-uuid.ts";
import type { FilesystemFacts } from "./facts.ts";
import type { FilesystemSettings } from "./schema.ts";

const none = "none";

type TargetSettings = Pick<Planned<FilesystemSettings>, "device" | "type" | "overwrite" | "label">;

/** Checks whether a device contains data of another type, and `overwrite` names that data by its type or its UUID. */
export const isOverwritten = (
  { type, overwrite }: { readonly type: unknown; readonly overwrite: unknown },
  device: BlockDeviceProbeResult,
): boolean =>
  device.state === "used" &&
  device.type !== type &&
  (overwrite === device.type || (device.uuid !== "" && overwrite === `UUID=${device.uuid}`));

/**
 * Returns an error unless `overwrite` permits destroying the data on a device. The type alone is not enough if the device
 * name is unstable and the state does not identify the disk, because a leftover setting would then match any disk.
 *
 * @param recordedUuid the UUID in the state, if there is one
 */
export function findOverwriteRefusal(
  desired: Desired<FilesystemSettings>,
  device: Extract<BlockDeviceProbeResult, { state: "used" }>,
  recordedUuid: string | null | undefined,
): Diagnostic | undefined {
  const { device: path, overwrite } = desired;
  const needsUuid = isUnstableName(path) && device.uuid !== "" && device.uuid !== recordedUuid;
  const required = needsUuid ? `UUID=${device.uuid}` : device.type;
  if (needsUuid ? overwrite === required : isOverwritten(desired, device)) return undefined;
  const reason = needsUuid
    ? ` The UUID is required because this device name can refer to another disk after a reboot. With a name in /dev/disk/by-id or /dev/mapper, you can set overwrite = "${device.type}" instead.`
    : "";
  const detail = `${path} already contains data (${device.type}). To destroy all data on the device and format it, set overwrite = "${required}".${reason}`;
  return errorAt("device", "device-in-use", "Device is not blank", detail);
}

/** Checks whether the step could relabel a file system on another disk than the one that the plan read. */
const mayRelabelOtherDisk = ({ device, label }: TargetSettings): boolean =>
  label !== null && isUnstableName(device);

function describeTarget(settings: TargetSettings, device: BlockDeviceProbeResult): string {
  if (device.state !== "used") return none;
  const isRelabelled =
    mayRelabelOtherDisk(settings) && device.type === settings.type && device.label !== settings.label;
  return isRelabelled || isOverwritten(settings, device) ? `UUID=${device.uuid}` : none;
}

/**
 * Computes the planned `overwrite_target`, which identifies the existing data that will be destroyed or relabelled.
 * The value stays unknown if the device is missing, because an earlier step may attach it.
 */
export function predictOverwriteTarget({
  planned,
  facts,
  mayBeSkipped,
}: PlanRequest<FilesystemSettings> & {
  readonly facts: FilesystemFacts | undefined;
}): PartialValues<FilesystemSettings> {
  if (planned.overwrite === null && !mayRelabelOtherDisk(planned)) return { overwrite_target: null };
  if (facts === undefined || facts.device.state === "missing") return {};
  const label = mayRelabelOtherDisk(planned) ? planned.label : null;
  if (hasUnknown([planned.type, planned.overwrite, label]) || mayBeSkipped) return {};
  return { overwrite_target: describeTarget(planned, facts.device) };
}

/** Returns an error if the apply is about to change a different file system than the one shown in the plan. */
export function findOverwriteMismatch(
  desired: Desired<FilesystemSettings>,
  device: BlockDeviceProbeResult,
): Diagnostic | undefined {
  const [planned, actual] = [desired.overwrite_target, describeTarget(desired, device)];
  if (device.state !== "used" || planned === null || actual === none || actual === planned) return undefined;
  const expected =
    planned === none
      ? "the device did not contain this data when the plan was created"
      : `the plan expected to overwrite ${planned}`;
  const detail = `${desired.device} contains ${device.type} with ${actual}, but ${expected}. The device was not changed. Check the device name with "lsblk -fp", and create a new plan.`;
  return errorAt("device", "device-changed-since-plan", "Device has changed since the plan", detail);
}
