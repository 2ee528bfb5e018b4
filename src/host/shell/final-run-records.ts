/**
 * @module Keeps the final runs of deleted handlers on their host (rule C22). Their directory has two types of files:
 *
 * - `RUN.HANDLER.handler` has the settings of the handler with the revision `HANDLER`.
 * - `STEP.ffffffffffffffff.RUN` is empty, and exists while the handlers await the step with the revision `STEP`. Its name
 *   is that of a change record, and it is listed with those.
 */

import library from "./private-directories.sh";
import { lines, raw, type Script, script } from "./script.ts";

const markerTag = "f".repeat(16);

/** Prints the markers like change records. It needs `private-directories.sh`, and changes the directory. */
export const printFinalRunMarkers: Script = script`c3x_find_private_dirs final-runs
for d in $c3x_private_dirs; do cd "$d" && printf 'change %s\n' *; done`;

/** Returns the ID of the run that has written a marker, or undefined if the name is that of another change record. */
export function parseMarkerRun(name: string): string | undefined {
  const [, tag, run] = name.split(".");
  return tag === markerTag ? run : undefined;
}

const withDirectories = (body: Script): Script => script`${raw(library)}
c3x_find_private_dirs final-runs
${body}`;

/** A deleted handler and the steps that it awaits. */
interface FinalRunRecord {
  readonly run: string;
  readonly handler: string;
  /** One line that describes the handler. */
  readonly settings: string;
  readonly steps: readonly string[];
}

/** Returns a script that records a handler. The markers follow the settings, so they never refer to a partial file. */
export const writeFinalRun = ({ run, handler, settings, steps }: FinalRunRecord): Script =>
  withDirectories(script`umask 077
[ -n "$c3x_private_dirs" ] || c3x_private_dirs=$(mktemp -d /var/tmp/conn3x-final-runs.XXXXXX) || exit
for d in $c3x_private_dirs; do break; done
mkdir -p "$d" && cd "$d" || exit
f=${`${run}.${handler}.handler`}
[ -e "$f" ] || { echo ${settings} >"$f.new" && mv "$f.new" "$f"; } || exit
for f in ${steps}; do true >"$f".${`${markerTag}.${run}`} || exit; done`);

/** Returns a script that prints the records of a run, as lines of the forms `step REVISION` and `handler SETTINGS`. */
export const printFinalRuns = (run: string): Script =>
  withDirectories(script`for d in $c3x_private_dirs; do
  cd "$d" 2>/dev/null || continue
  for f in *.${`${markerTag}.${run}`}; do [ ! -f "$f" ] || echo "step \${f%%.*}"; done
  for f in ${run}.*.handler; do [ ! -f "$f" ] || sed 's/^/handler /' "$f" || exit; done
done`);

/** Returns a script that deletes the markers of a step, then the settings of some handlers, and the directory if it is empty. */
export const deleteFinalRunRecords = (step: string, handlers: readonly string[]): Script =>
  withDirectories(script`for d in $c3x_private_dirs; do
  rm -f "$d"/${step}.* || exit
${lines(handlers.map((handler) => script`  rm -f "$d"/*.${handler}.handler* || exit`))}
  rmdir "$d" 2>/dev/null || :
done`);
