/**
 * @module Lists, writes and deletes the change records of the effective user (rule C19). A record is an empty file named
 * `KEY.SETTINGS.RUN`, so it is written atomically, and a directory listing is enough to read it.
 */

import { printFinalRunMarkers } from "./final-run-records.ts";
import library from "./private-directories.sh";
import { printRestoreMarkers } from "./restore/restore-markers.ts";
import { raw, type Script, script } from "./script.ts";

/** Ends the name of a record that states that Conn3x has created an object. */
export const originSuffix = ".created";

/** Wraps a script so that it cannot fail, print errors or change its shell. */
const withDirectories = (body: Script): Script => script`(
${raw(library)}
c3x_find_private_dirs changes
${body}
) </dev/null 2>/dev/null || :`;

/** The script whose output {@link parseChangeRecords} and `parseRestoreMarkers` read. */
export const listChangeRecords: Script = withDirectories(
  script`for d in $c3x_private_dirs; do cd "$d" && printf 'change %s\n' *; done
${printFinalRunMarkers}
${printRestoreMarkers}`,
);

/** Returns the names of the records in the output of {@link listChangeRecords}. Other lines are ignored. */
export const parseChangeRecords = (output: string): readonly string[] =>
  output.match(/(?<=^change )[\da-f]{16}(?:\.[\da-f]{16}){2}(?:\.created)?$/gm) ?? [];

/**
 * Deletes the records that contain one of the keys, except those of `keptRun`. They are marked by their size, because the
 * settings can be sensitive, and all users could see their hash in an argument of `rm`. That remains the only way
 * where `find` lacks `-delete`, as in Debian's BusyBox.
 */
const deleteByKey = (keys: readonly string[], keptRun: string): Script =>
  script`set -- ${keys}
for d in $c3x_private_dirs; do
  m=
  for k; do for f in "$d"/*"$k".*; do
    [ -f "$f" ] && [ "\${f##*.}" != ${keptRun} ] && echo >"$f" && m=y
  done; done
  [ -z "$m" ] || find "$d" -type f -size +0 -delete || find "$d" -type f -size +0 -exec rm -f {} +
done`;

/** Returns a script that creates records, and then runs `next` if that has succeeded. */
export const writeRecords = (names: readonly string[], next: Script = raw(":")): Script =>
  withDirectories(script`umask 077
[ -n "$c3x_private_dirs" ] || c3x_private_dirs=$(mktemp -d /var/tmp/conn3x-changes.XXXXXX) || exit
for d in $c3x_private_dirs; do break; done
[ -d "$d" ] || mkdir "$d"
for f in ${names}; do true >"$d/$f" || exit; done
${next}`);

/**
 * Returns a script that creates a record, and then deletes the records of other runs with the given keys.
 *
 * @param others the names of further records to create
 */
export const writeChangeRecord = (
  name: string,
  replacedKeys: readonly string[],
  others: readonly string[] = [],
): Script => writeRecords([name, ...others], deleteByKey(replacedKeys, name.split(".")[2]!));

/** Returns a script that deletes the records with the given keys, and their directory if it is then empty. */
export const deleteChangeRecords = (keys: readonly string[]): Script =>
  withDirectories(script`${deleteByKey(keys, "")}
for d in $c3x_private_dirs; do rmdir "$d"; done`);
