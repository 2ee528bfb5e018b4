/** @module Reads the markers that link a handler's saved files to its steps (rule C24). */
import { type Script, script } from "../script.ts";

/** The record of one step in the directory of one handler. Steps and handlers are identified by a hash. */
export interface RestoreMarker {
  readonly store: string;
  /**
   * `saved` while the step's change is on the host, and `restored` after a failure has undone it. The state is `reverted`
   * if the configuration has since returned to the restored version. A marker with the state `service` has no step, and
   * holds the hash of the handler's service instead. Likewise, `network` names a network service whose files are saved,
   * and `kept` a migration that the old versions may not suit.
   */
  readonly state: string;
  readonly step: string;
  /** The revision that stands for the old versions, or `none`. */
  readonly from: string;
  /** The revision that the step got for its change, `none` if it did not finish, or `gone` if it was removed. */
  readonly to: string;
}

/** Prints the markers of all handlers without starting a process. It needs `private-directories.sh`, and changes the directory. */
export const printRestoreMarkers: Script = script`c3x_find_private_dirs restore
for d in $c3x_private_dirs; do cd "$d" && printf 'marker %s\n' */*.*.*.* */started */kept; done`;

/** Returns the markers in the output of {@link printRestoreMarkers}. Other lines are ignored. */
export const parseRestoreMarkers = (output: string): readonly RestoreMarker[] =>
  [
    ...output.matchAll(
      /^marker ([\da-f]{16})\/(saved|restored|reverted|service|network|kept)\.([\da-f]{16})\.(?:([\da-f]{16})|none|passed)\.([\da-f]{16}|none|gone)$/gm,
    ),
  ].map(([, store, state, step, from = "none", to]) => ({ store, state, step, from, to }) as RestoreMarker);

/** Checks in the same output whether a handler's directory has a file that `restore-store.sh` describes. */
export const hasFlag = (output: string, store: string, flag: "started" | "kept"): boolean =>
  output.includes(`marker ${store}/${flag}\n`);
