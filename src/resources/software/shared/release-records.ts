/**
 * @module Reads the records that `conn3x_release_directory` and `conn3x_release_retention` keep about an application's
 * releases. The records are in `PATH/releases/.conn3x`. That directory may belong to another user, so they are
 * untrusted input:
 *
 * - `VERSION.release` exists for each directory that Conn3x created. It is empty until the build has finished, and then
 *   contains the build ID and the origin of the files.
 * - `VERSION.adopted` exists for a directory that Conn3x did not create, but found as the current release. It is never deleted.
 * - `VERSION.undeleted` exists if the deletion of a release has failed since a version last became healthy.
 * - `healthy` lists the versions that passed their health check, with the most recent one last.
 * - `migrated` lists the versions whose migration has run. It belongs to the owner of the newest release, who appends to it.
 */

import {
  absolutePath,
  buildRecordsScript,
  definiteValue,
  exitOnRefusal,
  type FactQuery,
  knownStrings,
  lines,
  type MaybeUnknown,
  matching,
  normalizeSlashes,
  type PathRole,
  parseFailureCause,
  parseRecords,
  printMountsFunction,
  type ReadResult,
  raw,
  removeWithContents,
  renameOver,
  requireNoSquattedParent,
  type Script,
  type Sections,
  safetyCheckFunctions,
  script,
  unreadable,
  walkFunctions,
} from "../../framework/index.ts";
import stagingLibrary from "../archive/staging.sh";
import currentLibrary from "./release-current.sh";
import factsLibrary from "./release-facts.sh";
import recordsLibrary from "./release-records.sh";

/** The record of a release whose files are in place and whose build has succeeded. */
export interface CompleteRelease {
  readonly buildId: string;
  /** The origin of the files, in the form `METHOD:VALUE`, such as `ref:v1.2`. It is empty if it is unknown. */
  readonly origin: string;
}

/** The state of an application's releases on one host. */
export interface ReleaseFacts {
  /** The releases that Conn3x created, keyed by version. The value is null if the release is incomplete or was deleted. */
  readonly releases: ReadonlyMap<string, CompleteRelease | null>;
  /** The versions whose deletion failed, and is postponed until another version becomes healthy. */
  readonly postponed: readonly string[];
  /** The postponed versions whose directory still exists. */
  readonly undeleted: readonly string[];
  /** The version that the `current` link leads to, or an empty string. */
  readonly current: string;
  /** The versions that passed their health check, with the most recent one last. */
  readonly healthy: readonly string[];
  /** The versions whose migration has run, with the most recent one last. */
  readonly migrated: readonly string[];
  /** Whether anything exists at the path of the queried version. */
  readonly isOccupied: boolean;
  /** The current version, if its directory has no record yet. */
  readonly adoptable?: string | undefined;
  /** Whether the queried version is recorded as adopted. */
  readonly isAdopted?: boolean;
  /** The shared paths whose link is missing from the queried version, or leads elsewhere. */
  readonly unlinked: readonly string[];
  /** The shared paths at which the queried version has a file or directory of its own. */
  readonly unshared: readonly string[];
}

/** The settings that identify a release. */
export interface ReleaseLocation {
  readonly path: string;
  /** It is only null in the type of a stored object, because these kinds cannot be imported. */
  readonly version: string | null;
}

/** Limits the size of the state, which would otherwise grow with every release. */
const maxMigratedVersions = 100;

const versionPattern = /^\w[\w.+~@-]{0,199}$/;

/** Returns the absolute path of the records directory of the application at `path`. */
export const getRecordsPath = (path: string): string => `${normalizeSlashes(path)}/releases/.conn3x`;

/** Declares the `path` setting. Its roles are checked for a record, which covers every directory that the kinds write to. */
export const applicationPath = (...roles: readonly PathRole[]) =>
  ({
    ...absolutePath(
      { fills: true },
      roles.map((role) => ({ ...role, select: (path: string) => [`${getRecordsPath(path)}/healthy`] })),
    ),
    description:
      "The absolute path of the application's directory, which contains `releases`, `shared` and `current`. Existing directories keep their owner. New ones inside a user's directory belong to that user.",
  }) as const;

/** Validates the `version` setting, which becomes the name of a directory. */
export const checkVersion = matching(
  versionPattern,
  'a name such as "1.4.2", which starts with a letter or digit and contains no slashes or spaces',
);

/** Returns the absolute path of a release's directory. */
export const getReleasePath = ({ path, version }: ReleaseLocation): string =>
  `${normalizeSlashes(path)}/releases/${version}`;

/**
 * Returns a script that enters the records directory, and creates it if necessary. Later commands must write to it only
 * through the functions of `release-records.sh`.
 *
 * @param owner the user whose directories are accepted in a world-writable directory
 */
export const enterRecords = (path: string, owner: string | null = null): Script =>
  lines([
    walkFunctions,
    exitOnRefusal(path),
    renameOver,
    raw(stagingLibrary),
    raw(recordsLibrary),
    script`c3x_cd_create ${getRecordsPath(path)} || c3x_refuse "$c3x_reason"`,
    // The releases are reached through `..`. A user's link to her home would make that a directory of root.
    script`[ "\${PWD##*/}" = .conn3x ] || c3x_refuse 'has a symbolic link at releases/.conn3x. Replace it with a directory'`,
    requireNoSquattedParent(owner ?? undefined),
  ]);

/** Returns a command that replaces a record, or exits. It must follow {@link enterRecords}. */
export const writeRecord = (
  name: string,
  entries: readonly string[] = [],
  owner: string | null = null,
): Script =>
  script`c3x_write_record ${name} ${entries.map((entry) => `${entry}\n`).join("")} ${owner ?? ""} || exit`;

/** Defines the shell function `c3x_read_current`. */
export const readCurrentFunction: Script = raw(currentLibrary);

/** Returns a script that exits if a release contains a mount point. It must run in the records directory. */
export const refuseMountPoints = (release: ReleaseLocation): Script => script`${printMountsFunction}
m=$(c3x_print_mounts "\${PWD%/*}"/${release.version!} 2>/dev/null)
[ -z "$m" ] || { printf '%s\n' 'The release was not deleted because of these mount points:' "$m" 'Unmount them first.' >&2; exit 1; }`;

/**
 * Returns a script that deletes a release's directory, and leaves an empty record. The record is emptied first, so that
 * a partly deleted release is never reused. An empty record is not written again, because a failed build may have filled
 * the disk. A release that contains a mount point stays intact and keeps its record. The
 * script must run in the records directory.
 *
 * @param onFailure the commands to run if some files could not be deleted
 */
export const discardRelease = (
  release: ReleaseLocation,
  onFailure: Script = raw("exit"),
): Script => script`${refuseMountPoints(release)}
{ [ -f ./${release.version!}.release ] && [ ! -s ./${release.version!}.release ]; } || ${writeRecord(`${release.version}.release`)}
(${removeWithContents(getReleasePath(release))}) || { ${onFailure}; }`;

type ReleaseQueryKey = readonly [path: string, version: string, ...sharedPaths: string[]];

interface QueriedSettings {
  readonly path: string;
  readonly version: MaybeUnknown<string | null>;
  readonly shared?: MaybeUnknown<readonly MaybeUnknown<string | null>[] | null>;
}

/** The query that reads the records of all releases, and the links of one release. */
export const releaseFacts: FactQuery<ReleaseFacts, ReleaseQueryKey, QueriedSettings> = {
  subject: ({ path, version, shared }) => [
    normalizeSlashes(path),
    definiteValue(version) ?? "",
    ...knownStrings(shared).map(normalizeSlashes),
  ],
  buildScript: (subjects) =>
    buildRecordsScript(
      subjects.map((subject) => script`c3x_releases ${subject}`),
      lines([walkFunctions, safetyCheckFunctions, readCurrentFunction, raw(factsLibrary)]),
    ),
  parse: (stdout, subjects) => parseRecords(stdout, subjects.length).map(parseReleaseFacts),
};

function parseReleaseFacts(record: Sections): ReadResult<ReleaseFacts> {
  const why = record.get("unreadable");
  if (why !== undefined) return unreadable(why, parseFailureCause(record.get("cause")));
  // The versions become parts of the paths that are deleted, so names such as ".." are ignored.
  const isVersion = (name: string) => versionPattern.test(name);
  const releases = record.all("release").flatMap((version) => {
    const [buildId = "", origin = ""] = record.lines(`${version}.release`)[0]?.split(" ") ?? [];
    return isVersion(version) ? [[version, buildId === "" ? null : { buildId, origin }] as const] : [];
  });
  const facts = {
    releases: new Map(releases),
    postponed: record.all("postponed"),
    undeleted: record.all("undeleted").filter(isVersion),
    current: record.get("current") ?? "",
    healthy: record.lines("healthy").filter(isVersion),
    migrated: record.lines("migrated").filter(isVersion).slice(-maxMigratedVersions),
    isOccupied: record.has("occupied"),
    adoptable: record.all("adoptable").find(isVersion),
    isAdopted: record.has("adopted"),
    unlinked: record.all("unlinked"),
    unshared: record.all("unshared"),
  };
  return { state: "present", facts };
}
