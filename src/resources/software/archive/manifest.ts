/**
 * @module Reads the manifest of an extracted archive and compares it with the files on the host. The manifest is stored
 * outside the destination, so that the owner of the files cannot edit it.
 *
 * Each line has the form `ORIGIN:MODE:UID:GID:SIZE:TIME /absolute/path`. The origin is `new` for an entry that the
 * archive added, and `old` for one that already existed and is never removed. The mode is the `%f` field of stat(1),
 * which starts with 4 for a directory. Once all entries are in place, the fingerprint is written to `MANIFEST.done`.
 */

import { hash } from "node:crypto";
import {
  buildRecordsScript,
  definiteValue,
  type FactQuery,
  forEachEntry,
  lines,
  normalizeSlashes,
  type Planned,
  parseRecords,
  raw,
  reportSlowRead,
  type Script,
  type Sections,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import { listEditedNames } from "../shared/edited-files.ts";
import { parseUnsafeLocation, reportLocation } from "../shared/run-as-owner.ts";
import factsLibrary from "./facts.sh";
import type { ArchiveSettings } from "./schema.ts";

export interface ArchiveFacts {
  /**
   * The host path of the manifest, which lists the extracted files. The file does not exist before the first
   * extraction.
   */
  readonly manifest: string;
  /**
   * The hash of the settings that were used for the last extraction, or undefined if the archive has not been
   * extracted.
   */
  readonly fingerprint: string | undefined;
  /** Set if the manifest exists although the destination was deleted. */
  readonly hasStaleManifest?: true;
  /** The absolute paths of the files that have changed or were removed since the extraction. */
  readonly differing: readonly string[];
  /** The added files whose content was modified. They are only read for the plan of a removal. */
  readonly modified?: readonly string[];
  /**
   * The resource ID with symbolic links in the destination path resolved, or undefined if the destination does not
   * exist.
   */
  readonly realId?: string | undefined;
  /** It is only set if later steps edit paths in the destination. */
  readonly editable?: EditableFiles;
  /** The absolute paths of the files that only later steps have changed. */
  readonly edited?: readonly string[];
}

/** The state of the extracted files that is needed to track later edits. All names are relative to `root`. */
interface EditableFiles {
  /** The destination with symbolic links resolved. */
  readonly root: string;
  /** The edited names that the archive delivers. */
  readonly names: ReadonlySet<string>;
  /** The output of stat for each changed file, as `CURRENT/EXTRACTED`. The first part is empty for a removed file. */
  readonly changes: ReadonlyMap<string, string>;
}

export type ArchiveQueryKey = readonly [
  /** Has `u` if the owner is compared, and `g` if the group is. */
  compared: string,
  manifestName: string,
  path: string,
  hostSource: string,
  name: string,
  ...editedNames: string[],
];

/** Returns `PATH`, or `PATH:NAME` for an archive with a name. */
export const archiveId = ({ path, name }: Pick<Planned<ArchiveSettings>, "path" | "name">): string =>
  definiteValue(name) === undefined ? normalizeSlashes(path) : `${normalizeSlashes(path)}:${name}`;

export const statFormat = "%f:%u:%g:%s:%Y %n";

/**
 * Defines the shell function `c3x_stat_listed MANIFEST…`, which runs stat on every extracted file that the given
 * manifest files list. Missing files are skipped.
 */
export const statListedFunction: Script = script`export LC_ALL=C
c3x_stat_listed() {
  sed 's/^[^ ]* //; s/[^A-Za-z0-9/._-]/\\&/g' "$@" | xargs stat -c ${statFormat} 2>/dev/null
}`;

/** An awk rule that splits a manifest line or a line of stat output into `path` and the fields in `part`. */
export const parseEntryRule = '{ path = substr($0, index($0, " ") + 1); split($1, part, ":") }';

/**
 * An awk program that prints the manifest name, both statuses and the path of each changed file. Directories are
 * only checked for existence, because their modification time changes with their contents and other steps may set
 * their mode. An owner or group that the step does not set counts as unchanged.
 */
const compareProgram = `BEGIN { count = split(compared, list, ","); for (i = 2; i <= count; i++) ids[ARGV[i + 1]] = ids[ARGV[i + 1]] list[i] }
${parseEntryRule}
!listed { now[path] = $1; next }
now[path] != substr($1, 5) && split(now[path], found, ":") {
  now[path] = found[1] ":" (ids[FILENAME] ~ /u/ ? found[2] : part[3]) ":" (ids[FILENAME] ~ /g/ ? found[3] : part[4]) ":" found[4] ":" found[5]
}
part[2] ~ /^4/ ? now[path] !~ /^4/ : now[path] != substr($1, 5) { name = FILENAME; sub(/.*\\//, "", name); print name " " now[path] "/" substr($1, 5) " " path }`;

const functions = lines([
  reportLocation,
  statListedFunction,
  raw(factsLibrary),
  raw("set --; c3x_compared="),
]);

export const archiveFacts: FactQuery<ArchiveFacts, ArchiveQueryKey, Planned<ArchiveSettings>> = {
  subject: (settings) => [
    `${settings.owner === null ? "" : "u"}${settings.group === null ? "" : "g"}`,
    hash("sha256", archiveId(settings)).slice(0, 24),
    settings.path,
    settings.checksum === null ? (definiteValue(settings.host_source) ?? "") : "",
    definiteValue(settings.name) ?? "",
    ...listEditedNames(settings),
  ],
  buildScript: (subjects) =>
    buildRecordsScript(
      [
        ...subjects.map(
          ([compared, ...subject]) =>
            script`if c3x_archive ${subject}; then set -- "$@" "$m"; c3x_compared="$c3x_compared,"${compared}; fi`,
        ),
        lines([
          reportSlowRead,
          script`[ $# -eq 0 ] || { differing=$(c3x_stat_listed "$@" | awk -v compared="$c3x_compared" ${compareProgram} - listed=1 "$@") || exit; c3x_section differing "$differing"; }`,
        ]),
      ],
      functions,
    ),
  parse(stdout, subjects) {
    const records = parseRecords(stdout, subjects.length + 1);
    const differing = Map.groupBy(
      new Set(splitNonEmptyLines(records.at(-1)!.get("differing"))),
      (line) => line.split(" ", 1)[0],
    );
    return subjects.map(([, name, , , suffix, ...editedNames], i) => {
      const record = records[i]!;
      const changes = new Map(
        (differing.get(name) ?? []).map((line) => {
          const [, status = "", ...words] = line.split(" ");
          return [words.join(" "), status];
        }),
      );
      const facts = {
        manifest: record.get("manifest")!,
        fingerprint: record.get("fingerprint"),
        ...(record.has("stale") && { hasStaleManifest: true as const }),
        realId: record.get("real"),
        differing: [...splitNonEmptyLines(record.get("newer")), ...[...changes.keys()].sort()],
        ...(editedNames.length > 0 && parseEditable(record, suffix, changes)),
      };
      return parseUnsafeLocation(record) ?? { state: "present", facts };
    });
  },
};

function parseEditable(
  record: Sections,
  archiveName: string,
  changes: ReadonlyMap<string, string>,
): Pick<ArchiveFacts, "editable"> {
  const root = record.get("real")?.slice(0, archiveName === "" ? undefined : -archiveName.length - 1);
  if (root === undefined || !record.has("fingerprint")) return {};
  const toName = (path: string) => (path.startsWith(`${root}/`) ? [path.slice(root.length + 1)] : []);
  return {
    editable: {
      root,
      names: new Set(splitNonEmptyLines(record.get("delivered")).flatMap(toName)),
      changes: new Map([...changes].flatMap(([path, status]) => toName(path).map((name) => [name, status]))),
    },
  };
}

/**
 * Defines the shell function `c3x_remove_listed`, which reads manifest lines and deletes the files that the archive
 * added. To prevent symlink attacks, it deletes each file from inside its parent directory. Non-empty directories are
 * kept.
 */
export const removeListedFunction: Script = script`c3x_remove_listed() {
  c3x_root=$PWD/ awk ${`${parseEntryRule}
part[1] == "new" && index(path, ENVIRON["c3x_root"]) == 1 { print "./" substr(path, length(ENVIRON["c3x_root"]) + 1) }`} |
    sort -r | tr '\n' '\000' | ${forEachEntry(script`c3x_act() {
  for f do
    shift
    if [ -d "$f" ] && ! [ -L "$f" ]; then rmdir -- "$f" 2>/dev/null; else set -- "$@" "$f"; fi
  done
  rm -f -- "$@"
}`)}
}`;
