/**
 * @module `conn3x_filesystem`: a file system on a device.
 *
 * Faults that it avoids:
 * - A disk with a partition table has no file system type, and is formatted as if it were blank.
 * - A failed probe counts as "no file system".
 * - A `force` that stays in the configuration formats on every run: `overwrite` names the one thing that may go, and a file
 *   system of the wanted type is never formatted.
 *
 * Reported in ansible/ansible#29256, ansible-collections/community.general#12500.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { lines, type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { obstacle } from "../../framework/obstacles.ts";
import { type Operation, reportKept } from "../../framework/operation.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { converging, quickScript, slowScript } from "../../framework/system/converge.ts";
import { warnIfInFstab } from "../mount/fstab.ts";
import { type Device, requireBlank, requireTrustedPath } from "../shared/block-devices.ts";
import { describeUuidMismatch, requireSameUuid, searchForUuid, uuidAlias } from "../shared/device-uuid.ts";
import { withIdentityCheck } from "../shared/identity-check.ts";
import { brokenEntryWarnings } from "./broken-entry-warnings.ts";
import { type FilesystemFacts, type FilesystemSubject, filesystemFacts } from "./facts.ts";
import { formats } from "./formats.ts";
import { findOverwriteMismatch, predictOverwriteTarget } from "./overwrite-target.ts";
import { filesystemSchema } from "./schema.ts";

const uncheckedKind: StepKind<FilesystemFacts, FilesystemSubject> = {
  role: "step",
  name: "filesystem",
  type: "conn3x_filesystem",
  example: `step "data" {
  filesystem {
    device = "/dev/disk/by-id/virtio-data"
    type   = "ext4"
    label  = "data"
    grow   = true
  }
}`,
  id: { from: ["device"], of: ({ device }) => String(device), alias: uuidAlias },
  imported: (device) => ({ device }),
  dataLoss: {
    location: "the file system",
    // An earlier step may attach a missing device.
    onApply: ({ type, overwrite }, facts) =>
      facts === undefined || facts.device.state === "missing"
        ? overwrite !== null
        : facts.device.state === "used" && facts.device.type === overwrite && overwrite !== type,
  },
  check,
  plan(diff) {
    if (diff.hasChange("type")) diff.setNewComputed("uuid");
  },
  predict: predictOverwriteTarget,
  facts: filesystemFacts,
  closer: searchForUuid(),
  isOurs: ({ device }) => device.state === "used",
  observe({ device, hasRoom }, object) {
    if (device.state !== "used") return object;
    const { type, uuid, label } = device;
    return {
      ...object,
      type,
      uuid,
      ...(object.label !== null && { label }),
      ...(hasRoom && { grow: false }),
    };
  },
  // An adoption overwrites the label, so a saved plan must find the same file system in that case too.
  removes: (_, { device }) => (device.state === "used" ? [device.uuid] : []),
  asFound: ["type"],
  advice: ["overwrite"],
  keepsUnlessAsked: true,
  exclusive: ({ device }) => String(device),
  ...converging({
    noun: "device",
    schema: filesystemSchema,
    obstacle: findObstacle,
    warnings: brokenEntryWarnings,
    effects,
    operate,
    remove,
  }),
};

export const filesystemKind = withIdentityCheck(uncheckedKind, {
  setting: "device",
  mismatch: (facts, { device, uuid }) => describeUuidMismatch(device, uuid, facts),
  isDetached: ({ device }) => device.state === "missing",
});

function check({ type, label, grow }: PlainObject): readonly Diagnostic[] {
  const format = typeof type === "string" ? formats[type] : undefined;
  if (format === undefined) return [];
  if (typeof label === "string" && label.length > format.longestLabel) {
    const detail = `A label of this type of file system has at most ${format.longestLabel} characters.`;
    return [obstacle("label", "label-too-long", "Label is too long", detail)];
  }
  if (grow !== true || format.growth !== undefined) return [];
  return [
    obstacle(
      "grow",
      "filesystem-resize-unsupported",
      "File system cannot grow",
      "This type of file system keeps its size: leave grow out.",
    ),
  ];
}

function findObstacle(
  want: PlainObject,
  { device, available }: FilesystemFacts,
  prior?: PlainObject,
): Diagnostic | undefined {
  const [path, type] = [String(want.device), String(want.type)];
  if (device.state === "missing")
    return obstacle(
      "device",
      "device-not-found",
      "No such device",
      `The host has no ${path}. \`lsblk -p\` lists its devices.`,
    );
  if (device.state === "used" && device.type === type) return undefined;
  if (device.state === "used" && device.type !== want.overwrite) {
    const detail = `${path} is not blank: it holds ${device.type}. If that and all data in it may be destroyed, set overwrite = "${device.type}".`;
    return obstacle("device", "device-in-use", "Device is occupied", detail);
  }
  // A stored file system is identified by its uuid.
  const mismatch = prior === undefined ? findOverwriteMismatch(want, device) : undefined;
  if (mismatch !== undefined) return mismatch;
  if (available.includes(type)) return undefined;
  return missingProgram("type", `mkfs.${type}`, formats[type]?.package ?? "it");
}

function effects(want: PlainObject, { device }: FilesystemFacts): readonly string[] {
  if (device.state !== "used" || device.type === want.type) return [];
  return device.type === want.overwrite
    ? [`DESTROYS the ${device.type} on the device, with all its data`]
    : [`fails unless the ${device.type} on the device is gone by then`];
}

function operate(want: PlainObject, { device, hasRoom }: FilesystemFacts): readonly Operation[] {
  const path = String(want.device);
  if (device.state !== "used" || device.type !== want.type)
    return [onDevice(path, device, "create", create(want, device.state === "used"))];
  const format = formats[device.type];
  const operations: Operation[] = [];
  if (format !== undefined && typeof want.label === "string" && want.label !== device.label)
    operations.push(onDevice(path, device, "label", format.relabel(want.label)));
  if (format?.growth !== undefined && want.grow === true && hasRoom)
    operations.push(onDevice(path, device, "grow", format.growth.grow));
  return operations;
}

/** Without `--force`, wipefs(8) refuses a device in use. */
const erase = script`wipefs -a "$device" || exit`;

/** Most files have no signature, so that a mistyped path would pass for a blank image. */
const requireZeros = script`if [ -f "$device" ] && [ "$(head -c 512 "$device" | tr -d '\000' | wc -c)" -gt 0 ]; then
  printf '%s is a file with content, not a blank image\n' "$device" >&2
  exit 1
fi`;

function create({ device, type, label, mkfs_options }: PlainObject, overwrites: boolean): Script {
  const labelled =
    typeof label === "string" && label !== "" ? [formats[String(type)]!.labelOption, label] : [];
  return lines([
    ...(overwrites ? [erase] : [requireBlank(String(device)), requireZeros]),
    script`${`mkfs.${String(type)}`} ${labelled} ${stringsOf(mkfs_options)} "$device" || exit
# A mount in the next step may name the links that udev makes.
if [ -S /run/udev/control ]; then udevadm settle || :; fi`,
  ]);
}

function remove(prior: PlainObject, { device }: FilesystemFacts): readonly Operation[] {
  if (device.state !== "used") return [];
  // The state has no UUID if the apply that created the file system failed.
  const isSame = device.uuid !== "" && device.uuid === prior.uuid;
  if (!isSame) return [quickScript("keep the file system", reportKept)];
  const path = String(prior.device);
  return [warnIfInFstab(path), onDevice(path, device, "erase", erase)];
}

const onDevice = (path: string, probed: Device, verb: string, body: Script): Operation =>
  slowScript(
    `${verb} the file system on ${path}`,
    script`${requireTrustedPath(path)}
device=${path}
# The tools see that a device is in use, but not that an image file is.
if [ -f "$device" ] && [ -n "$(losetup -j "$device" 2>/dev/null)" ]; then c3x_refuse 'is attached to a loop device: unmount and detach it first'; fi
point=$(findmnt -n -f -o TARGET -S "$device" 2>/dev/null)
${requireSameUuid(path, probed)}
${body}`,
    { work: `device ${path}` },
  );
