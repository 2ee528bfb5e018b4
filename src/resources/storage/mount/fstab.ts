/** @module Edits `/etc/fstab` and parses the kernel's mount table. See fstab(5) and proc_pid_mountinfo(5). */

import {
  type Claim,
  claimEdit,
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

/** Escapes a field for fstab or the kernel's mount table. For example, a space becomes `\040`. */
export const escapeField = (text: string): string =>
  text.replace(/[ \t\n\\]|^#/g, (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, "0")}`);

export const fstabEntries = memoizeParser((fstab: TextFile) => parseFstab(getFileText(fstab)));

const formatEntry = ({ source, path, type, options, dump, pass }: FstabEntry): string =>
  [...[source, path, type, options.join(",") || "defaults"].map(escapeField), dump, pass].join(" ");

const lineIs = (test: (entry: FstabEntry) => boolean) => (line: string) => {
  const parsed = parseFstabEntry(line);
  return parsed !== undefined && test(parsed);
};

/**
 * Returns the operations that replace the selected fstab entries with a single entry.
 *
 * A new entry is inserted before any nested mount points. For example, `/srv` must precede `/srv/data`, or it would
 * hide that mount.
 *
 * @param entry the new entry, or undefined to remove the selected entries
 */
export function writeFstab(
  fstab: TextFile,
  selects: (entry: FstabEntry) => boolean,
  entry: FstabEntry | undefined,
): readonly Operation[] {
  if (entry === undefined && !fstabEntries(fstab).some(selects)) return [];
  const isBelow = lineIs(({ path }) => path.startsWith(`${entry?.path}/`));
  const content = withEntry(fstab, lineIs(selects), entry && formatEntry(entry), isBelow);
  return [...writeText(fstab, content, systemFile(fstabPath)), regenerateUnits];
}

/**
 * Returns the requirement that fstab has an entry.
 *
 * @param selects matches the entries for the same mount point or swap area
 * @param isCurrent checks whether a selected entry has the step's settings
 */
export const claimFstabEntry = (
  entry: FstabEntry,
  selects: (found: FstabEntry) => boolean,
  isCurrent: (found: FstabEntry) => boolean,
): Claim =>
  claimEdit(fstabPath, `entry:${entry.type === "swap" ? entry.source : entry.path}`, {
    setting: "path",
    edit(content) {
      const found = parseFstab(String(content)).filter(selects);
      return found.length > 0 && found.every(isCurrent)
        ? content
        : withEntry(
            { content },
            lineIs((one) => selects(one) && !isCurrent(one)),
            formatEntry(entry),
          );
    },
  });

/**
 * Returns an operation that warns if a device that is about to be erased is still listed in fstab, whether by path,
 * UUID or label.
 */
export const warnIfInFstab = (device: string): Operation =>
  quickScript(
    `search ${fstabPath} for ${device}`,
    script`targets=$(findmnt --fstab -n -o TARGET -S ${device} 2>/dev/null) || exit 0
printf '%s is the source of %s. Remove the entry, or the next boot will fail unless it has nofail or noauto.\n' ${device} "$targets" >&2`,
    { warns: "Erased device is still in /etc/fstab" },
  );

/**
 * Reloads systemd, which would otherwise keep using the mount units generated from the old fstab. See
 * systemd-fstab-generator(8).
 */
export const regenerateUnits = slowScript(
  "reload the systemd configuration after changing /etc/fstab",
  script`if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi`,
  { isContained: true },
);

/** An active mount from the kernel's mount table. */
export interface LiveMount {
  readonly path: string;
  readonly source: string;
  readonly type: string;
  /** The options of the mount point, followed by the options of its file system. */
  readonly options: readonly string[];
}

/**
 * Parses `/proc/self/mountinfo`, keeping the kernel's order. If two mounts have the same path, the later one hides the
 * earlier one.
 */
export const parseMountinfo = (text: string): readonly LiveMount[] =>
  splitNonEmptyLines(text).map((row) => {
    const fields = row.split(" ").map(unescapeField);
    const [path = "", flags = ""] = fields.slice(4);
    const [type = "", source = "", options = ""] = fields.slice(fields.indexOf("-", 6) + 1);
    return { path, source, type, options: splitOptions(`${flags},${options}`) };
  });
