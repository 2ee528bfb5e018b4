/** @module Compares the listed files with the records of the packages. */
import { posix } from "node:path";
import { findGroupById, findUserById } from "../../resources/framework/accounts/account-database.ts";
import { withAncestors } from "../../values/host-path.ts";
import type { FileListing } from "../read/files-query.ts";
import type { PathEntry } from "../read/path-entry.ts";
import type { SystemFacts } from "../read/system-query.ts";
import type { PathMetadata, SurveyedFile, UnreadFile } from "../survey.ts";
import { isDerivedFile, isDerivedLink, isMachineSpecific, matchesAny } from "./generated-files.ts";

/** The programs that distributions install with the set-user-ID or set-group-ID bit. No database records dpkg's modes. */
const privilegedProgram =
  /\/(?:su|sudo|sudo-rs|su-rs|doas|u?mount(?:\.\w+)?|fusermount3?|g?passwd|ch(?:fn|sh|age)|expiry|new(?:grp|[ug]idmap)|pkexec|at|crontab|ssh-(?:agent|keysign)|unix_chkpwd|pam_\w+|wall|(?:bsd-)?write(?:\.ul)?|dotlockfile|utempter|[mp]?locate|post(?:drop|queue)|exim4?|ping|ntfs-3g|snap-confine|bbsuid|auth_pam_tool|[\w-]+-helper(?:-1)?)$/;

/** The capabilities that packages give to network tools. */
const harmlessCapabilities = /^(?:cap_net_(?:raw|admin|bind_service),?)+[=+]/;

/** The scripts that run only while they are executable, so that `chmod -x` is the usual way to disable one. */
const directoryScript =
  /^\/etc\/(?:cron\.(?:hourly|daily|weekly|monthly)\/[a-z\d]|(?:update-motd|grub)\.d\/\d)[\w-]*$/;

/** Checks whether a file has password hashes, a host key or sudo rules. */
const isSecretFile = matchesAny(
  "/etc/shadow /etc/shadow- /etc/gshadow /etc/gshadow- /etc/security/opasswd /etc/ssh/ssh_host_*_key /etc/sudoers /etc/sudoers.d/*",
);

/** Checks whether an ID is in the range of people's accounts, which no package uses (Debian Policy 9.2.2). */
const isRegularId = (id: number): boolean => id >= 1000 && id < 60000;

/** The programs that need their set-user-ID bit, and from which hardening guides remove it. */
const setuidProgram = /^\/usr\/bin\/(?:su|sudo|u?mount|g?passwd|ch(?:fn|sh)|newgrp|pkexec)$/;

/** Checks whether a packaged file has the mode and owners that Debian Policy 10.9 prescribes. */
function hasPolicyPermissions({ path, mode, uid, gid }: PathEntry): boolean {
  if (uid !== 0) return false;
  if (path.endsWith("-helper")) return true;
  if ((mode & 0o6000) !== 0) return (mode & 0o577) === 0o555 && (gid === 0 || (mode & 0o2000) !== 0);
  const usual = isSecretFile(path) ? [0o640] : [0o644, 0o755];
  return gid === 0 && usual.includes(mode | 0o200) && !setuidProgram.test(path);
}

/** Returns the selection of an alternatives group, if it is manual or has a program that no package would register. */
function findAlternative(
  path: string,
  target: string,
  { sections }: SystemFacts,
): SurveyedFile["alternative"] {
  if (posix.dirname(path) !== "/etc/alternatives") return undefined;
  const [mode, link, ...rest] = ["/var/lib/dpkg", "/var/lib"].flatMap((directory) =>
    sections.lines(`${directory}/alternatives/${posix.basename(path)}`),
  );
  if (link === undefined || (mode !== "manual" && !localPath.test(target))) return undefined;
  const priority = rest.find((line, index) => rest[index - 1] === target && /^-?\d+$/.test(line));
  return {
    link,
    priority: priority === undefined ? undefined : Number(priority),
    isManual: mode === "manual",
  };
}

const localPath = /^\/(?:opt|srv|home|root|usr\/local)\//;

/**
 * Returns the files and links that differ from the installed packages, without their contents.
 *
 * @param listsUnusualModes whether to include every packaged file with an unusual mode or owner. dpkg records neither, so
 *   the package itself may have set them.
 */
export function compareFiles(
  system: SystemFacts,
  listing: FileListing,
  listsUnusualModes: boolean,
): readonly SurveyedFile[] {
  const { entries, digests, targets, packaged } = listing;
  const { sections } = system;
  const stockLinks = new Set(sections.lines("stock-links"));
  const capabilities = new Map(
    sections.lines("capabilities").map((line) => [line.replace(/ (?:= )?\S*$/, ""), line.split(" ").at(-1)!]),
  );
  const records = [...packaged.values()].flat();
  // Maintainer scripts and useradd(8) copy these files.
  const templates = new Set([
    ...records.flatMap(({ path, digest }) =>
      /^\/usr\/share\/(?!doc\/|zoneinfo\/|keyrings\/)/.test(path) ? (digest ?? []) : [],
    ),
    ...[...digests].flatMap(([path, digest]) => (path.startsWith("/etc/skel/") ? digest : [])),
  ]);

  const findTable = (path: string) =>
    system.packages.has("postfix") &&
    /^\/etc\/(?:aliases$|postfix\/[\w./-]+$)/.test(path) &&
    entries.has(path)
      ? ["db", "lmdb", "cdb"].map((type) => `${path}.${type}`).find((one) => entries.has(one))
      : undefined;
  const isDerived = (path: string) => isDerivedFile(path) || findTable(path.replace(/\.\w+$/, "")) === path;

  /** @param stock the digests that packages record for the path, or undefined if no package owns it */
  function getLinkStatus(
    path: string,
    stock: readonly string[] | undefined,
  ): SurveyedFile["status"] | undefined {
    const target = targets.get(path) ?? "";
    // apk records the digest of a link's target path.
    if (stock)
      return stock.length > 0 && system.packageManager !== "apk" && !isDerivedLink(path, target)
        ? "changed"
        : undefined;
    if (findAlternative(path, target, system)) return "changed";
    const isStock =
      stockLinks.has(path) ||
      isDerivedLink(path, target) ||
      (path === "/etc/localtime" && target.endsWith("/UTC"));
    return isStock ? undefined : "new";
  }

  function getStatus(entry: PathEntry): SurveyedFile["status"] | undefined {
    const { path, type, mode, uid, gid, size } = entry;
    const stock = packaged.get(path)?.flatMap(({ digest }) => digest ?? []);
    const digest = digests.get(path);
    if (type === "link") return getLinkStatus(path, stock);
    const isSetId = (mode & 0o6000) !== 0;
    if (stock === undefined) {
      const isCopy = size > 0 && templates.has(digest!) && !path.startsWith("/etc/skel/");
      const isExposed = isSetId || (path.startsWith("/etc/") && (isRegularId(uid) || (mode & 0o002) !== 0));
      return isCopy && !isExposed ? undefined : "new";
    }
    if (digest !== undefined && stock.length > 0 && !stock.includes(digest)) return "changed";
    const isPrivileged =
      (isSetId && !privilegedProgram.test(path)) ||
      !harmlessCapabilities.test(capabilities.get(path) ?? "cap_net_raw=");
    const isDisabled = directoryScript.test(path) && (mode & 0o111) === 0;
    // A new host lacks the configuration files that are obsolete, or whose package was removed.
    const isShipped = !path.startsWith("/etc/") || packaged.get(path)!.some((one) => one.isConfiguration);
    const isUnusual = listsUnusualModes && isShipped && !hasPolicyPermissions(entry);
    return isPrivileged || isDisabled || isUnusual || (mode & 0o002) !== 0 || [uid, gid].some(isRegularId)
      ? "permissions"
      : undefined;
  }

  const isPrivate = ({ path, mode }: PathEntry): boolean =>
    (mode & 0o004) === 0 || withAncestors(path).some((one) => listing.closedDirectories.has(one));

  const describe = (entry: PathEntry, status: SurveyedFile["status"]): SurveyedFile => ({
    type: "file",
    ...toMetadata(entry, system),
    status,
    package: findPackage(entry.path, system, listing),
    target: targets.get(entry.path),
    alternative: findAlternative(entry.path, targets.get(entry.path) ?? "", system),
    table: findTable(entry.path),
    capabilities: capabilities.get(entry.path),
    digest: digests.get(entry.path),
    size: entry.size,
    isPrivate: isPrivate(entry),
    isMachineSpecific: isMachineSpecific(entry.path),
  });

  const present = [...entries.values()].flatMap((entry) => {
    if (entry.type === "directory" || entry.type === "other") return [];
    const isExposed = entry.type === "file" && (entry.mode & 0o6002) !== 0;
    const status = isDerived(entry.path) ? (isExposed ? "permissions" : undefined) : getStatus(entry);
    if (entry.type === "file" && isSecretFile(entry.path) && !isPrivate(entry))
      return { ...describe(entry, status ?? "permissions"), isExposedSecret: true };
    return status ? describe(entry, status) : [];
  });
  const expected = new Set([
    ...records.flatMap(({ path, isConfiguration }) => (isConfiguration ? path : [])),
    ...stockLinks,
  ]);
  const deleted = [...expected]
    .filter((path) => path.startsWith("/etc/") && !entries.has(path) && !isBelowLink(path, listing))
    .map((path) =>
      describe(
        { path, type: "file", mode: 0o644, uid: 0, gid: 0, size: 0, inode: "", changed: "" },
        "deleted",
      ),
    );
  return [...present, ...deleted];
}

/** Returns the files that were too large or too slow to hash. A package's record cannot show that they are unchanged. */
export const listUnhashedFiles = ({ entries, digests }: FileListing): readonly UnreadFile[] =>
  [...entries.values()].flatMap(({ type, path, inode, changed }) =>
    type === "file" && !digests.has(path) && !isDerivedFile(path)
      ? { type: "unread", path, version: `${inode} ${changed}` }
      : [],
  );

const isBelowLink = (path: string, { targets }: FileListing): boolean =>
  withAncestors(path).some((one) => targets.has(one));

/** Returns the metadata of an entry, with names instead of IDs. */
export const toMetadata = ({ path, mode, uid, gid }: PathEntry, { accounts }: SystemFacts): PathMetadata => ({
  path,
  mode,
  owner: findUserById(accounts, uid)?.name ?? String(uid),
  group: findGroupById(accounts, gid)?.name ?? String(gid),
});

function findPackage(path: string, { packages }: SystemFacts, { packaged }: FileListing): string | undefined {
  const owned = withAncestors(path).findLast((one) => packaged.has(one));
  const names = (packaged.get(owned ?? "") ?? []).map((record) => record.package);
  return owned === path || new Set(names.map((name) => packages.get(name)?.source)).size === 1
    ? names[0]
    : undefined;
}
