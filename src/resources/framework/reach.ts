/** @module Expresses as keys which part of a host the steps of a kind can change beyond their claims. */
import { posix } from "node:path";
import type { Claim } from "../../model/claim.ts";
import type { Key } from "../../model/key.ts";
import { pathKey } from "../../model/key.ts";
import type { Reach } from "../../model/transition.ts";
import { isWrite, listObjects, mayEnclose, unlimitedReach } from "../../model/transition.ts";
import type { PlainObject } from "../../values/plain-data.ts";

/** The packages that the repositories offer. Installing or removing a package does not change them. */
export const availablePackages: Key = ["available packages:"];

/** The installed packages of all package managers. */
export const installedPackages: readonly Key[] = [["package:"], ["snap:"], ["flatpak:"]];

export const allAccounts: readonly Key[] = [["user:"], ["group:"]];

/** The files that the account tools write. */
const accountFiles = ["passwd", "shadow", "group", "gshadow", "subuid", "subgid"].map(
  (name) => `/etc/${name}`,
);

/** The objects that a step can change by writing their files directly. For accounts, see nsswitch.conf(5) and nss-systemd(8). */
const databases = [
  {
    objects: allAccounts,
    paths: [
      ...accountFiles,
      ...["/etc/nsswitch.conf", "/etc/nslcd.conf", "/etc/sssd", "/var/lib/extrausers"],
      ...["/etc/userdb", "/run/userdb", "/usr/lib/userdb"],
    ].map(pathKey),
  },
  {
    objects: [availablePackages, ...installedPackages],
    paths: [
      ...["dpkg", "apt", "rpm", "pacman", "snapd", "flatpak"].map((name) => `/var/lib/${name}`),
      ...["/etc/apk", "/etc/dnf", "/etc/yum", "/etc/yum.repos.d", "/etc/zypp", "/etc/pacman.conf"],
    ].map(pathKey),
  },
  { objects: [availablePackages], paths: [pathKey("/etc/apt")] },
];

/** Returns the paths that settings name, such as the target of a link or the URL of a local repository. */
const listMentionedPaths = (settings: object): readonly Key[] =>
  Object.entries(settings).flatMap(([name, value]) => {
    const path = name !== "id" && typeof value === "string" && /^(?:file:\/\/)?(\/.*)$/.exec(value)?.[1];
    return path ? [pathKey(posix.resolve(path))] : [];
  });

/** Returns the reach of a step that only changes the paths which it claims. */
export function reachPaths(settings: PlainObject, claims: readonly Claim[]): Reach {
  const own = listObjects(claims.filter(isWrite));
  const isWritten = (path: Key) => own.some((one) => mayEnclose(one, path) || mayEnclose(path, one));
  return {
    changes: databases.flatMap(({ objects, paths }) => (paths.some(isWritten) ? objects : [])),
    reads: listMentionedPaths(settings),
  };
}

/** Returns the reach of a user or group. Creating a user also creates a group with the same name. */
export const reachAccount = ({ settings }: { readonly settings: { readonly name: string } }): Reach => ({
  changes: [
    [`group:${settings.name}`],
    ...[`/home/${settings.name}`, ...accountFiles].map(pathKey),
    ...listMentionedPaths(settings),
  ],
  reads: [[]],
});

/** Returns the reach of a step that can change anything except packages. */
export const reachConfiguration = (): Reach => ({
  ...unlimitedReach,
  allExcept: [availablePackages, ...installedPackages],
});

/**
 * Returns the reach of a step that installs or removes packages, whose scripts can change anything else.
 *
 * @param type the segment type of the package manager's keys
 * @param involved the packages that the change modifies or that decide its outcome, or undefined if they are not known
 */
export function reachPackages(type: string, involved: readonly string[] | undefined): Reach {
  if (involved === undefined) return { ...unlimitedReach, allExcept: [availablePackages] };
  // The architecture or branch is optional, so it does not distinguish packages.
  const keys = involved.map((name) => [`${type}:${name.replace(/[:/].*/, "")}`]);
  return { changes: keys, reads: keys, allExcept: [availablePackages, [`${type}:`]] };
}
