/**
 * @module Probes block devices and image files with blkid(8), and parses and formats their sizes.
 *
 * A device counts as blank only if blkid confirms it. In these cases its state is unknown, and it is never formatted:
 * - blkid is missing, or is the BusyBox version, which cannot probe.
 * - The device cannot be opened.
 * - The device has conflicting signatures.
 */

import {
  type Claim,
  normalizeSlashes,
  parseUnitProperties,
  raw,
  type Script,
  type Sections,
  script,
} from "../../framework/index.ts";
import probeLibrary from "./block-devices.sh";

/** The result of probing a block device or image file. */
export type BlockDeviceProbeResult =
  | { readonly state: "missing" }
  | {
      readonly state: "unknown";
      readonly why: string;
      /**
       * The UUID reported by BusyBox's limited version of blkid. It identifies the disk even though the disk's contents
       * cannot be determined reliably.
       */
      readonly uuid?: string | undefined;
    }
  | { readonly state: "blank"; readonly isFile: boolean }
  | {
      readonly state: "used";
      readonly isFile: boolean;
      /** The type of the contents, such as `ext4`, `swap`, `LVM2_member` or `gpt partition table`. */
      readonly type: string;
      readonly label: string;
      /** The UUID of the contents or of the partition table, or an empty string if neither has one. */
      readonly uuid: string;
    };

/**
 * Shell code that defines `c3x_probe_devices PATH…`, which runs blkid on each path. {@link parseDevice} parses its
 * output.
 */
export const probeFunction: Script = raw(probeLibrary);

/** Returns the state of one device from the output of `c3x_probe_devices`. */
export function parseDevice(sections: Sections, path: string): BlockDeviceProbeResult {
  const node = sections.get(`node ${path}`);
  if (node === "missing") return { state: "missing" };
  if (node === "denied")
    return { state: "unknown", why: "is not readable by the effective user. Set become = true" };
  if (node !== "block" && node !== "file")
    return { state: "unknown", why: "is neither a block device nor a file" };
  const isFile = node === "file";
  const output =
    sections.get(`probed ${path}`) ??
    (sections.get("probed") ?? "").split("\n\n").find((block) => block.startsWith(`DEVNAME=${path}\n`)) ??
    "";
  if (output === "STATUS=2\n") return { state: "blank", isFile };
  const tags = parseUnitProperties(output.replace(/\\(.)/g, "$1"));
  if (!tags.has("DEVNAME") || tags.has("STATUS")) {
    const reason = output.split("\n")[0] || "blkid from util-linux is required";
    const uuid = isFile ? undefined : findBusyBoxUuid(sections, path);
    return { state: "unknown", why: `cannot be probed: ${reason}`, uuid };
  }
  const type = tags.get("TYPE") ?? (tags.has("PTTYPE") ? `${tags.get("PTTYPE")} partition table` : undefined);
  // A partition without a `TYPE` tag is blank. Any other tags that blkid prints only describe its partition table
  // entry.
  if (type === undefined) return { state: "blank", isFile };
  const uuid = tags.get("UUID") ?? tags.get("PTUUID") ?? "";
  return { state: "used", isFile, type, label: tags.get("LABEL") ?? "", uuid };
}

/**
 * Returns a device's UUID from the output of BusyBox's blkid, which ignores options and prints
 * `PATH: LABEL="…" UUID="…" TYPE="…"` without escaping the label.
 */
function findBusyBoxUuid(sections: Sections, path: string): string | undefined {
  const row = sections.lines("probed").find((line) => line.startsWith(`${path}: `));
  return / UUID="([\w-]+)"(?: TYPE="[^"]*")?$/.exec(row ?? "")?.[1];
}

/**
 * Returns a script that fails if blkid finds a signature or a partition table. It is the final check before a device is
 * formatted.
 *
 * The script first verifies that the device is readable, because blkid exits with status 2 both for a blank device and
 * for a read error.
 */
export const requireBlank = (path: string): Script => script`head -c 1048576 ${path} >/dev/null || exit
c3x_tags=$(blkid -p -o export ${path}) || [ $? = 2 ] || exit
if printf '%s\n' "$c3x_tags" | grep -E '^(PT)?TYPE=' >&2; then
  printf '%s\n' ${`${path} is no longer blank, so it was not formatted`} >&2
  exit 1
fi`;

export const mebibyte = 1024 ** 2;

/** Returns the claim that a device holds one kind of content, such as `ext4` or `swap`. */
export const claimDeviceContent = (device: string, content: string, setting: string): Claim => ({
  key: [`device:${normalizeSlashes(device)}`, "content:"],
  role: "sets",
  value: content,
  setting,
});
