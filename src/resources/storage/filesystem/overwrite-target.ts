/**
 * @module Limits `overwrite` in a step's first apply to the contents that its plan read. The state has no UUID at that time.
 *
 * External engines plan again during the apply, and do not pass the first plan's private data to it. They reject a change of a
 * known planned value, however, so the attribute `overwrite_target` carries the UUID.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { obstacle } from "../../framework/obstacles.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import type { Device } from "../shared/block-devices.ts";
import type { FilesystemFacts } from "./facts.ts";

const none = "none";

const describeTarget = ({ type, overwrite }: PlainObject, device: Device): string =>
  device.state === "used" && device.type === overwrite && overwrite !== type ? `UUID=${device.uuid}` : none;

/** Returns the planned `overwrite_target`. It stays unknown for a missing device, which an earlier step may attach. */
export function predictOverwriteTarget(found: Found<FilesystemFacts>, object: PlainObject): PlainObject {
  if (object.overwrite === null) return { overwrite_target: null };
  if (found.state !== "present" || found.facts.device.state === "missing") return {};
  if (!areKnown(object, ["type", "overwrite", "when"])) return {};
  return { overwrite_target: describeTarget(object, found.facts.device) };
}

/** Returns an error if the apply would destroy other contents than the planned ones. */
export function findOverwriteMismatch(want: PlainObject, device: Device): Diagnostic | undefined {
  const [planned, actual] = [want.overwrite_target, describeTarget(want, device)];
  if (typeof planned !== "string" || actual === none || actual === planned) return undefined;
  const expected = planned === none ? "nothing" : planned;
  const detail = `${String(want.device)} holds ${String(want.overwrite)} with ${actual}, but the plan was to overwrite ${expected}. The device was not changed. Check its name with \`lsblk -fp\`, and plan again.`;
  return obstacle("device", "device-changed-since-plan", "Device has changed since the plan", detail);
}
