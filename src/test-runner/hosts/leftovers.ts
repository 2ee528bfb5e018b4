/** @module Finds the files, packages, units and accounts that a test has left on a host, by comparing two snapshots. */
import { posix } from "node:path";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { Leftovers } from "../results.ts";
import snapshotLibrary from "./snapshot.sh";

/** The objects on a host at one time. The names come from the host, and are not sanitized. */
export interface HostSnapshot {
  /** Entries of the form `TYPE NAME`, such as `package nginx`. See snapshot.sh for the types. */
  readonly objects: ReadonlySet<string>;
  readonly paths: ReadonlySet<string>;
}

/** The trees that change without a step managing them, as patterns for `find -path`. */
const ignoredPaths = [
  // Virtual and temporary files.
  "/proc /sys /dev /run /tmp /var/tmp",
  // Logs, caches and automatic backups.
  "/var/log /var/cache /var/backups */.cache */__pycache__ /etc/*- /etc/.pwd.lock",
  "/var/lib/conn3x-copies */.conn3x-copies.*",
  // The records of package managers and systemd.
  "/var/lib/apt /var/lib/dpkg /var/lib/ucf /var/lib/rpm /var/lib/dnf /var/lib/yum /var/lib/zypp /usr/lib/sysimage",
  "/lib/apk /usr/lib/apk /var/lib/systemd /etc/alternatives /etc/rc?.d",
  // The layers of containers.
  "/var/lib/containers/storage /var/lib/docker/*",
].flatMap((line) => line.split(" "));

/** Matches the units that a login or a request to systemd starts. */
const onDemandUnit =
  /^(?:user@|user-runtime-dir@|sshd?@|dbus\.|systemd-(?:hostnamed|timedated|localed|logind)\.)/;

/** The size limit of a snapshot, which is enough for about two million paths. */
const maxSnapshotBytes = 128 * 2 ** 20;

/**
 * Lists the objects on a host in one round trip. Objects that the user cannot read are omitted.
 *
 * @throws HostError if the host is unreachable or the list is too large
 */
export const takeSnapshot = (session: Session): Promise<HostSnapshot> => querySnapshot(session, false);

/**
 * Lists the objects that a host has gained since a snapshot, in one round trip. The names are safe to print.
 *
 * @returns undefined if there are none
 * @throws HostError in the same cases as {@link takeSnapshot}
 */
export async function findLeftovers(
  host: string,
  session: Session,
  before: HostSnapshot,
): Promise<Leftovers | undefined> {
  const after = await querySnapshot(session, true);
  const added = [...after.objects].filter((entry) => !before.objects.has(entry));
  const listAdded = (type: string) =>
    added.filter((entry) => entry.startsWith(`${type} `)).map((entry) => entry.slice(type.length + 1));
  const format = (names: readonly string[]) => names.map((name) => sanitizeLine(name.slice(0, 4096))).sort();
  const units = listAdded("unit").filter((unit) => !onDemandUnit.test(unit));
  const lists = {
    files: format(findNewPaths(before, after)),
    packages: format(listAdded("package")),
    units: format(units),
    accounts: ["user", "group"].flatMap((type) => format(listAdded(type)).map((name) => `${type} ${name}`)),
  };
  return Object.values(lists).some((list) => list.length > 0) ? { host, ...lists } : undefined;
}

/** Returns the outermost new paths that neither belong to a package nor enable a unit, which has its own entry. */
function findNewPaths(before: HostSnapshot, after: HostSnapshot): string[] {
  // A package may list /lib/NAME although /lib is a link to /usr/lib.
  const isPackaged = (path: string) =>
    [path, path.replace(/^\/usr(?=\/(?:s?bin|lib\w*)\/)/, "")].some((name) =>
      after.objects.has(`packaged ${name}`),
    );
  const enablesUnit = (path: string) =>
    /^\/etc\/systemd\/system\/[^/]+\.(?:wants|requires)(?:\/|$)/.test(path);
  const added = new Set(
    [...after.paths].filter((path) => !before.paths.has(path) && !isPackaged(path) && !enablesUnit(path)),
  );
  return [...added].filter((path) => !added.has(posix.dirname(path)));
}

async function querySnapshot(session: Session, listsPackagedPaths: boolean): Promise<HostSnapshot> {
  const tests = ignoredPaths.flatMap((pattern) => ["-o", "-path", pattern]).slice(1);
  // Every host lacks some of the programs, and files may vanish during the search, so errors are ignored.
  const query = script`{
c3x_list_host_objects
${listsPackagedPaths ? script`c3x_list_packaged_paths` : script`:`}
printf '\0'
c3x_list_local_paths ${tests}
} 2>/dev/null`;
  const log = { purpose: "list the objects on the host", output: () => "" };
  const { stdout } = await session.query(lines([raw(snapshotLibrary), query]), log, maxSnapshotBytes);
  const [objects = "", ...paths] = stdout.toString().split("\0");
  return {
    objects: new Set(objects.split("\n")),
    paths: new Set(paths.filter((path) => path.startsWith("/"))),
  };
}
