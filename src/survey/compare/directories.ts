/** @module Finds the directories that a copy of the host needs, and the paths whose contents the survey has not covered. */
import { posix } from "node:path";
import type { FileListing } from "../read/files-query.ts";
import type { PathEntry } from "../read/path-entry.ts";
import type { Surroundings } from "../read/surroundings-query.ts";
import type { HostObject } from "../survey.ts";
import { matchesAny } from "./generated-files.ts";

/** The directories of the Filesystem Hierarchy Standard, and those in which the base system keeps its own records. */
const isSystemDirectory = matchesAny(
  Object.entries({
    "": "bin boot dev etc home lib* lost+found media mnt opt proc root run sbin snap srv sys tmp usr var",
    "/usr/local": "bin etc games include lib libexec man sbin share src",
    "/var": "backups cache crash empty lib local lock log mail opt run snap spool tmp www",
    "/var/lib":
      "apk apt conn3x conn3x-* dbus dhcp dnf dpkg logrotate man-db misc pam private python rpm sudo systemd ucf vim",
    "/var/log": "apt installer journal private runit",
  })
    .flatMap(([parent, names]) => names.split(" ").map((name) => `${parent}/${name}`))
    .join(" "),
);

export const holdsData = (path: string): boolean =>
  !isSystemDirectory(path) && posix.basename(path) !== "lost+found";

/** The directories that the base system creates empty or with a special mode, and those that hold the states of units. */
const isStockDirectory = matchesAny(`
  /root /etc/opt /etc/sudoers.d /etc/ssl/private /etc/credstore* /etc/systemd/*.wants /etc/systemd/*.requires /etc/.git /etc/.git/*
  /var/spool/cron/* /var/lib/systemd/* /var/mail
`);

/** Returns the absolute paths in a text, outside its comments. */
export const listNamedPaths = (text: string): readonly string[] => [
  ...new Set(text.replace(/^[ \t]*[#;].*/gm, "").match(/(?<![\w.])(?:\/[\w.@+-]+)+/g)),
];

/** Returns the paths that an object occupies or names. The stock content of a file names only paths of its package. */
export function listUsedPaths(object: HostObject): readonly string[] {
  // In a home that belongs to root, a key step would also create .ssh for root.
  if (object.type === "user") return [object.hasHome ? object.home : posix.join(object.home, ".ssh")];
  if (object.type === "mount") return [object.path];
  if (object.type === "cron") return listNamedPaths(object.command);
  if (object.type !== "file" || object.status === "permissions" || object.status === "deleted") return [];
  const { path, target, content = "", original = "" } = object;
  if (target !== undefined) return [path, posix.resolve(posix.dirname(path), target)];
  if (content.includes("\0")) return [path];
  const stock = new Set(listNamedPaths(String(original)));
  return [path, ...listNamedPaths(String(content)).filter((one) => !stock.has(one))];
}

/** Returns the directories that neither a package nor the creation of their contents is certain to reproduce. */
export function listDirectories(listing: FileListing, named: Surroundings): readonly PathEntry[] {
  const unlisted = named.entries.filter(
    ({ type, path }) => type === "directory" && !listing.entries.has(path),
  );
  const all = new Map([...listing.entries.values(), ...unlisted].map((entry) => [entry.path, entry]));
  const parents = new Set([...all.keys()].map((path) => posix.dirname(path)));
  return [...all.values()].filter(({ type, path, mode, uid, gid }) => {
    if (type !== "directory" || isStockDirectory(path)) return false;
    if (mode !== 0o755 || uid !== 0 || gid !== 0) return true;
    if (listing.packaged.has(path) || named.packaged.has(path) || isSystemDirectory(path)) return false;
    // A missing parent is created with the owner of the directory above it.
    return !parents.has(path) || (all.get(posix.dirname(path))?.uid ?? 0) !== 0;
  });
}

/** Returns the named files and links that are outside the scope, except for logs, caches and the files of packages. */
export const listOutsideFiles = (listing: FileListing, named: Surroundings): readonly string[] =>
  named.entries
    .filter(({ type, path }) => (type === "file" || type === "link") && !/^\/var\/(?:log|cache)\//.test(path))
    .map(({ path }) => path)
    .filter((path) => !listing.entries.has(path) && !named.packaged.has(path) && !isSystemDirectory(path));
