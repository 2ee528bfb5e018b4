/**
 * @module Identifies a device by the UUID of its contents. Names such as `/dev/sdb` depend on the order of detection at boot.
 */

import {
  type CommandResponse,
  type MaybeUnknown,
  type Probe,
  raw,
  type Script,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import type { BlockDeviceProbeResult } from "./block-devices.ts";

export interface DeviceFacts {
  /** The blkid result for the configured device, or undefined if the resource does not use a device. */
  readonly device: BlockDeviceProbeResult | undefined;
  /** The disk's new device path, if the UUID in the state was found on a device other than the configured one. */
  readonly movedTo?: string | undefined;
}

/** The `uuid` attribute in the plan or the state. */
type RecordedDeviceUuid = MaybeUnknown<string> | null;

const lacksUuid = (device: BlockDeviceProbeResult | undefined, uuid: RecordedDeviceUuid): uuid is string =>
  typeof uuid === "string" &&
  uuid !== "" &&
  device !== undefined &&
  (device.state !== "unknown" || device.uuid !== undefined) &&
  readUuid(device) !== uuid;

/**
 * Returns the UUID of the data on a device. Returns an empty string if the data has no UUID, and undefined if no data
 * was found.
 */
const readUuid = (device: BlockDeviceProbeResult | undefined): string | undefined =>
  device?.state === "used" || device?.state === "unknown" ? device.uuid : undefined;

/**
 * Returns a script that prints the device that matches a tag such as `UUID=…`. It falls back to findfs, because
 * BusyBox's blkid does not support searching.
 */
const findDeviceWithTag = (tag: string): Script =>
  script`# shellcheck disable=SC2015 # findfs is only a fallback, and every failure is ignored.
found=$(blkid -c /dev/null -o device -t ${tag}) && { [ -n "$found" ] && echo "$found" || findfs ${tag} 2>/dev/null; } || :`;

/**
 * Returns a query that searches all of the host's devices for the UUID in the state, in order to find a renamed disk.
 * The query runs only if the configured device no longer has that UUID.
 */
export const searchForUuid = <F extends DeviceFacts>() => ({
  buildProbe: ({
    facts,
    settings: { uuid },
  }: {
    facts: F;
    settings: { readonly uuid: RecordedDeviceUuid };
  }): Probe | undefined =>
    lacksUuid(facts.device, uuid) ? { type: "slow", script: findDeviceWithTag(`UUID=${uuid}`) } : undefined,
  parse: ({ response, facts }: { response: CommandResponse; facts: F }): F => ({
    ...facts,
    movedTo: splitNonEmptyLines(response.stdout.toString("utf8"))[0],
  }),
});

/**
 * Describes how a device differs from the UUID in the state. If the device is blank or missing, this is a mismatch only
 * if the UUID has moved to another device. Otherwise the data is gone, and the resource can safely be recreated.
 *
 * @returns undefined if the device matches, or if no UUID was recorded
 */
export function describeUuidMismatch(
  path: string,
  uuid: RecordedDeviceUuid,
  { device, movedTo }: DeviceFacts,
): string | undefined {
  const found = readUuid(device);
  if (!lacksUuid(device, uuid) || (found === undefined && movedTo === undefined)) return undefined;
  const contents = device?.state === "used" ? device.type : "data";
  const actual =
    found === undefined ? `is ${device?.state}` : `holds ${contents} with UUID ${found || "unset"}`;
  const location = movedTo === undefined ? "was not found on another device" : `is now on ${movedTo}`;
  return `${path} ${actual}. The state has UUID ${uuid}, which ${location}.`;
}

/** Checks whether a device name, such as `/dev/sdb`, can refer to another disk after a reboot. */
export const isUnstableName = (path: string): boolean =>
  /^\/dev\/(?!mapper\/|zram|disk\/by-(?!path))/.test(path);

/**
 * Returns the UUID to store in the state for a swap area or a mount source.
 *
 * A UUID is needed only for unstable names such as `/dev/sdb`, so the result is null for files and stable names. This
 * also avoids false alarms for zram and randomly encrypted swap, which get a new UUID at every boot.
 */
export function uuidToRecord(path: string, device: BlockDeviceProbeResult | undefined): string | null {
  const isFile = device?.state === "used" && device.isFile;
  return isUnstableName(path) && !isFile ? readUuid(device) || null : null;
}

/**
 * Returns `UUID=…` for a device, so that different paths to the same disk, such as `/dev/sdb` and a link in
 * `/dev/disk/by-id`, can be recognized as one device.
 */
export function uuidAlias({ facts: { device } }: { readonly facts: DeviceFacts }): string | undefined {
  return device?.state === "used" && device.uuid !== "" ? `UUID=${device.uuid}` : undefined;
}

/**
 * Returns a script that fails if the device no longer has the UUID that was probed. Run it immediately before changing
 * the device.
 */
export const requireSameUuid = (path: string, device: BlockDeviceProbeResult): Script =>
  device.state !== "used" || device.uuid === ""
    ? raw("")
    : script`case $(blkid -p -s UUID -s PTUUID -o value ${path}) in
  *${device.uuid}*) ;;
  *) printf '%s\n' ${`${path} no longer has UUID ${device.uuid}, so it was not changed. Create a new plan.`} >&2; exit 1 ;;
esac`;
