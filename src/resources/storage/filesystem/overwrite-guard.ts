/**
 * @module Ensures that the first apply overwrites only the data that the plan found on the device. The state has no
 * UUID to compare with yet.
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
import type { FilesystemFacts } from "./facts.ts";
import type { FilesystemSettings } from "./schema.ts";

const none = "none";

const describeTarget = (
  { type, overwrite }: Pick<Planned<FilesystemSettings>, "type" | "overwrite">,
  device: BlockDeviceProbeResult,
): string =>
  device.state === "used" && device.type === overwrite && overwrite !== type ? `UUID=${device.uuid}` : none;

/**
 * Computes the planned `overwrite_target`, which identifies the existing data that formatting will destroy. The value
 * stays unknown if the device is missing, because an earlier step may attach it.
 */
export function predictOverwriteTarget({
  planned,
  facts,
  mayBeSkipped,
}: PlanRequest<FilesystemSettings> & {
  readonly facts: FilesystemFacts | undefined;
}): PartialValues<FilesystemSettings> {
  if (planned.overwrite === null) return { overwrite_target: null };
  if (facts === undefined || facts.device.state === "missing") return {};
  if (hasUnknown([planned.type, planned.overwrite]) || mayBeSkipped) return {};
  return { overwrite_target: describeTarget(planned, facts.device) };
}

/** Returns an error if the apply is about to overwrite a different file system than the one shown in the plan. */
export function findOverwriteMismatch(
  desired: Desired<FilesystemSettings>,
  device: BlockDeviceProbeResult,
): Diagnostic | undefined {
  const [planned, actual] = [desired.overwrite_target, describeTarget(desired, device)];
  if (planned === null || actual === none || actual === planned) return undefined;
  const expected =
    planned === none
      ? "the device did not contain this data when the plan was created"
      : `the plan expected to overwrite ${planned}`;
  const detail = `${desired.device} contains ${desired.overwrite} with ${actual}, but ${expected}. The device was not changed. Check the device name with "lsblk -fp", and create a new plan.`;
  return errorAt("device", "device-changed-since-plan", "Device has changed since the plan", detail);
}
