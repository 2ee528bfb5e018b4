/**
 * @module The manifest of an unpacked archive, and its comparison with the files. It is kept outside the directory, where the
 * files' owner cannot edit it.
 *
 * A line for each entry: `ORIGIN:MODE:UID:GID:SIZE:TIME /absolute/path`. The origin is `new`, or `old` for what was there before
 * and is never removed; the mode is stat(1)'s `%f`, which starts with 4 for a directory. A file `….done` beside it has the
 * fingerprint once all entries are in place.
 */

import { createHash } from "node:crypto";
import {
  buildRecordsScript,
  definiteValue,
  type FactQuery,
  forEachEntry,
  groupBy,
  lines,
  normalizeSlashes,
  type Planned,
  parseRecords,
  raw,
  reportSlowRead,
  type Script,
  script,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import { reportLocation, unsafeLocation } from "../shared/as-owner.ts";
import factsLibrary from "./facts.sh";
import type { ArchiveSettings } from "./schema.ts";

export interface ArchiveFacts {
  /** Path of the manifest, whether it exists or not. */
  readonly manifest: string;
  /** Undefined: nothing is unpacked. */
  readonly fingerprint: string | undefined;
  /** Absolute paths. */
  readonly differing: readonly string[];
  /** The id with a path that has no symbolic links; undefined if the directory does not exist. */
  readonly realId?: string | undefined;
}

export type ArchiveSubject = readonly [manifestName: string, path: string, hostSource: string, name: string];

/** Returns `PATH`, or `PATH:NAME` for an archive with a name. */
export const archiveId = ({ path, name }: Pick<Planned<ArchiveSettings>, "path" | "name">): string =>
  definiteValue(name) === undefined ? normalizeSlashes(path) : `${normalizeSlashes(path)}:${name}`;

export const statFormat = "%f:%u:%g:%s:%Y %n";

/** `c3x_stat_listed MANIFEST…` prints those of the entries that exist, as they are now. It opens none of them. */
export const statListed: Script = script`export LC_ALL=C
c3x_stat_listed() {
  sed 's/^[^ ]* //; s/[^A-Za-z0-9/._-]/\\&/g' "$@" | xargs stat -c ${statFormat} 2>/dev/null
}`;

/** awk: the path and the fields of a line of a manifest or of stat. */
export const awkEntry = '{ path = substr($0, index($0, " ") + 1); split($1, part, ":") }';

/** A directory only has to exist: its time changes with its content, and other steps may set its mode. */
const compare = `${awkEntry}
!listed { now[path] = $1; next }
part[2] ~ /^4/ ? now[path] !~ /^4/ : now[path] != substr($1, 5) { name = FILENAME; sub(/.*\\//, "", name); print name " " path }`;

const functions = lines([reportLocation, statListed, raw(factsLibrary), raw("set --")]);

export const archiveFacts: FactQuery<ArchiveFacts, ArchiveSubject, Planned<ArchiveSettings>> = {
  subject: (settings) => [
    createHash("sha256").update(archiveId(settings)).digest("hex").slice(0, 24),
    settings.path,
    settings.checksum === null ? (definiteValue(settings.host_source) ?? "") : "",
    definiteValue(settings.name) ?? "",
  ],
  buildScript: (subjects) =>
    buildRecordsScript(
      [
        ...subjects.map((subject) => script`if c3x_archive ${subject}; then set -- "$@" "$m"; fi`),
        lines([
          reportSlowRead,
          script`[ $# -eq 0 ] || { differing=$(c3x_stat_listed "$@" | awk ${compare} - listed=1 "$@") || exit; c3x_section differing "$differing"; }`,
        ]),
      ],
      functions,
    ),
  parse(stdout, subjects) {
    const records = parseRecords(stdout, subjects.length + 1);
    const differing = groupBy(
      new Set(splitNonEmptyLines(records.at(-1)!.get("differing"))),
      (line) => line.split(" ", 1)[0],
    );
    return subjects.map(([name], i) => {
      const record = records[i]!;
      const paths = (differing.get(name) ?? []).map((line) => line.slice(name.length + 1)).sort();
      const facts = {
        manifest: record.get("manifest")!,
        fingerprint: record.get("fingerprint"),
        realId: record.get("real"),
        differing: [...splitNonEmptyLines(record.get("newer")), ...paths],
      };
      return unsafeLocation(record) ?? { state: "present", facts };
    });
  },
};

/**
 * `c3x_remove_listed` reads lines of a manifest and removes the `new` entries below the working directory, each from inside its
 * own directory, so that no link is followed. Directories go only if they are empty.
 */
export const removeListed: Script = script`c3x_remove_listed() {
  c3x_root=$PWD/ awk ${`${awkEntry}
part[1] == "new" && index(path, ENVIRON["c3x_root"]) == 1 { print "./" substr(path, length(ENVIRON["c3x_root"]) + 1) }`} |
    sort -r | tr '\n' '\000' | ${forEachEntry(script`c3x_act() {
  for f do
    shift
    if [ -d "$f" ] && ! [ -L "$f" ]; then rmdir -- "$f" 2>/dev/null; else set -- "$@" "$f"; fi
  done
  rm -f -- "$@"
}`)}
}`;
