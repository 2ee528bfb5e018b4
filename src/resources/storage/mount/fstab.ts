/**
 * @module The entries of `/etc/fstab` and of the kernel's mount table. See fstab(5) and proc_pid_mountinfo(5).
 */

import {
  type FstabEntry,
  fstabPath,
  getFileText,
  memoizeParser,
  type Operation,
  parseFstab,
  parseFstabEntry,
  quickScript,
  script,
  slowScript,
  splitNonEmptyLines,
  splitOptions,
  systemFile,
  type TextFile,
  unescapeField,
  withEntry,
  writeText,
} from "../../framework/index.ts";

/** A field of fstab or of the kernel's tables: a space is `\040`. */
export const escapeField = (text: string): string =>
  text.replace(/[ \t\n\\]|^#/g, (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, "0")}`);

export const fstabEntries = memoizeParser((fstab: TextFile) => parseFstab(getFileText(fstab)));

const formatEntry = ({ source, path, type, options, dump, pass }: FstabEntry): string =>
  [...[source, path, type, options.join(",") || "defaults"].map(escapeField), dump, pass].join(" ");

/**
 * Replaces the selected entries by one. A new entry goes before those below its mount point, which it would hide.
 *
 * @param entry undefined removes them
 */
export function writeFstab(
  fstab: TextFile,
  selects: (entry: FstabEntry) => boolean,
  entry: FstabEntry | undefined,
): readonly Operation[] {
  if (entry === undefined && !fstabEntries(fstab).some(selects)) return [];
  const lineIs = (test: typeof selects) => (line: string) => {
    const parsed = parseFstabEntry(line);
    return parsed !== undefined && test(parsed);
  };
  const isBelow = lineIs(({ path }) => path.startsWith(`${entry?.path}/`));
  const content = withEntry(fstab, lineIs(selects), entry && formatEntry(entry), isBelow);
  return [...writeText(fstab, content, systemFile(fstabPath)), regenerateUnits];
}

/** Returns an operation that warns if fstab refers to a device that is about to be erased, by any of its names or tags. */
export const warnIfInFstab = (device: string): Operation =>
  quickScript(
    `search ${fstabPath} for ${device}`,
    script`targets=$(findmnt --fstab -n -o TARGET -S ${device} 2>/dev/null) || exit 0
printf '%s is the source of %s. Remove the entry, or the next boot will fail unless it has nofail or noauto.\n' ${device} "$targets" >&2`,
    { warns: "Erased device is still in /etc/fstab" },
  );

/** With units of the old fstab, systemd would mount and unmount by the old entries: systemd-fstab-generator(8). */
const regenerateUnits = slowScript(
  "reload the systemd configuration after changing /etc/fstab",
  script`if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi`,
);

export interface LiveMount {
  readonly path: string;
  readonly source: string;
  readonly type: string;
  /** Those of the mount point, then those of its file system. */
  readonly options: readonly string[];
}

/** In the kernel's order: of two mounts on one path, the later one hides the earlier. */
export const parseMountinfo = (text: string): readonly LiveMount[] =>
  splitNonEmptyLines(text).map((row) => {
    const fields = row.split(" ").map(unescapeField);
    const [path = "", flags = ""] = fields.slice(4);
    const [type = "", source = "", options = ""] = fields.slice(fields.indexOf("-", 6) + 1);
    return { path, source, type, options: splitOptions(`${flags},${options}`) };
  });
