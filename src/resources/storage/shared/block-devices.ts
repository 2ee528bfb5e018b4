/**
 * @module The sizes and contents of block devices and image files. blkid(8) identifies the contents by their signatures.
 *
 * A device counts as blank only on positive evidence. A missing blkid, BusyBox's (which cannot probe), a device that cannot be
 * opened and conflicting signatures all count as unknown, and nothing is formatted then.
 */

import {
  enterParent,
  exitOnRefusal,
  parseUnitProperties,
  raw,
  type Script,
  type Sections,
  script,
  walkFunctions,
} from "../../framework/index.ts";
import probeLibrary from "./block-devices.sh";

export type Device =
  | { readonly state: "missing" }
  | {
      readonly state: "unknown";
      readonly why: string;
      /** The UUID that BusyBox's blkid reports for a block device. It identifies the disk, but does not show all its contents. */
      readonly uuid?: string | undefined;
    }
  | { readonly state: "blank"; readonly isFile: boolean }
  | {
      readonly state: "used";
      readonly isFile: boolean;
      /** `ext4`, `swap`, `LVM2_member`, `gpt partition table` */
      readonly type: string;
      readonly label: string;
      /** The UUID of the contents or of the partition table; empty if there is none. */
      readonly uuid: string;
    };

/** Defines `c3x_probe_devices PATH…`, which prints the sections for {@link parseDevice}. */
export const probeFunction: Script = raw(probeLibrary);

export function parseDevice(sections: Sections, path: string): Device {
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
  // An empty partition has tags too: those of its entry in the disk's table.
  if (type === undefined) return { state: "blank", isFile };
  const uuid = tags.get("UUID") ?? tags.get("PTUUID") ?? "";
  return { state: "used", isFile, type, label: tags.get("LABEL") ?? "", uuid };
}

/** BusyBox's blkid ignores options, and prints `PATH: LABEL="…" UUID="…" TYPE="…"` without escaping the label. */
function findBusyBoxUuid(sections: Sections, path: string): string | undefined {
  const row = sections.lines("probed").find((line) => line.startsWith(`${path}: `));
  return / UUID="([\w-]+)"(?: TYPE="[^"]*")?$/.exec(row ?? "")?.[1];
}

/**
 * Ends the script if another user could make the path lead elsewhere: tools that format open it by name.
 *
 * @param parents whether missing directories are created
 */
export const requireTrustedPath = (path: string, parents = false): Script => script`${walkFunctions}
${exitOnRefusal(path)}
${enterParent(path, true, parents)}
[ -z "$c3x_shared" ] || c3x_refuse 'is in a directory that other users can change. Use a directory that only root can write to'`;

/**
 * Ends the script unless blkid finds no signature and no partition table: the last check before a device is formatted. Its status
 * 2, "nothing found", is also what a read error gives, so the device has to prove readable first.
 */
export const requireBlank = (path: string): Script => script`head -c 1048576 ${path} >/dev/null || exit
c3x_tags=$(blkid -p -o export ${path}) || [ $? = 2 ] || exit
if printf '%s\n' "$c3x_tags" | grep -E '^(PT)?TYPE=' >&2; then
  printf '%s\n' ${`${path} is no longer blank, so it was not formatted`} >&2
  exit 1
fi`;

const units = ["", "K", "M", "G", "T", "P"];

export const mebibyte = 1024 ** 2;

/**
 * Parses a size as mount(8), fallocate(1) and lvm(8) write it: `512M`, `1.5G`, `2GiB`. Units are powers of 1024.
 *
 * @returns bytes, or undefined if the string is not a size
 */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?)(?:([KMGTP])(?:iB)?)?$/i.exec(text) ?? [];
  if (amount === undefined) return undefined;
  return Math.round(Number(amount) * 1024 ** units.indexOf(unit.toUpperCase()));
}

/** Returns the exact size in the largest unit that divides it. */
export function formatSize(bytes: number): string {
  const power = bytes === 0 ? 0 : units.findLastIndex((_, i) => bytes % 1024 ** i === 0);
  return `${bytes / 1024 ** power}${units[power]}`;
}
