/**
 * @module Guards `/etc/fstab`. If a required entry cannot be mounted, systemd enters emergency mode, in which sshd does
 * not run. See systemd.mount(5).
 */
import {
  commonFileSystemTypes,
  type FstabEntry,
  fstabPath,
  isRequiredAtBoot,
  isWithin,
  listSensitivePaths,
  parseFstab,
  raw,
  type Sections,
} from "../../framework/index.ts";
import inspectFstab from "./fstab.sh";
import { findNewErrors, type Guard, type GuardFinding, type InspectedChange } from "./guard.ts";

/** The guard of the file system table. */
export const fstabGuard: Guard = {
  subject: fstabPath,
  paths: listSensitivePaths("fstab"),
  protects: "boot",
  hasValidator: true,
  needsDevices: true,
  inspect: raw(inspectFstab),
  compare(change) {
    const text = `After this step, ${fstabPath} has an entry that would stop the next boot. Correct the entry, or add the option "nofail" if the host can boot without it.`;
    const errors = findNewErrors(change, text, listErrors);
    return errors.length > 0 ? errors : findRiskyEntries(change);
  },
};

const listEntries = (sections: Sections): readonly FstabEntry[] =>
  parseFstab(sections.get("fstab") ?? "").filter((entry) => entry.type !== "swap" && isRequiredAtBoot(entry));

/** Returns the problems of the required entries. A missing mount point is not one, because systemd creates it. */
function listErrors(sections: Sections): readonly string[] {
  const report = (sections.get("findmnt") ?? "").split(/^(?=\S)/m).map((part) => part.split("\n"));
  return listEntries(sections).flatMap(({ source, path, type }) => {
    if (sections.all("missing-source").includes(source)) return [`${path}: ${source} does not exist`];
    return report
      .flatMap(([target, ...messages]) => (target === path ? messages : []))
      .filter(
        (message) =>
          /required source|unsupported source tag|does not match with on-disk/.test(message) ||
          (/seems unsupported/.test(message) &&
            !commonFileSystemTypes.includes(type) &&
            !type.startsWith("fuse")),
      )
      .map((message) => `${path}: ${message.replace(/^\s*\[\w\] /, "")}`);
  });
}

/** Matches the options of mount(8) that all file systems accept, and the most common ones of tmpfs and ext4. */
const knownOption =
  /^(?:defaults|r[ow]|r?bind|(?:no)?(?:auto|dev|exec|suid|user|atime|diratime|relatime|lazytime|discard)|a?sync|strictatime|x-.*|errors=(?:remount-ro|continue)|size=\d+[kmg%]?|mode=[0-7]+|[ug]id=\d+)$/i;

function findRiskyEntries({ before, after }: InspectedChange): readonly GuardFinding[] {
  const [old, now] = [listEntries(before), listEntries(after)];
  const essential = ["/etc/ssh", "/usr/sbin", "/var/lib", "/boot/efi", after.get("home") ?? "/root"];
  const findIn = (entries: readonly FstabEntry[], { path, source }: FstabEntry) =>
    entries.find((other) => other.path === path && other.source === source);
  const moved = [...old.filter((one) => !findIn(now, one)), ...now.filter((one) => !findIn(old, one))].find(
    ({ path }) => essential.some((needed) => isWithin(needed, path)),
  );
  if (moved !== undefined) {
    const text = `This step changes which file system is mounted on ${moved.path}, which the boot or the login needs.`;
    return [{ type: "unverified", text }];
  }
  return now.flatMap((entry): readonly GuardFinding[] => {
    const used = findIn(old, entry)?.options ?? [];
    const text = `The entry for ${entry.path} has a new option that only a mount can verify, and an invalid option stops the boot. Use a mount step, which tests the entry, or add the option "nofail".`;
    const isKnown = entry.options.every((option) => knownOption.test(option) || used.includes(option));
    return isKnown ? [] : [{ type: "unverified", text }];
  });
}
