/**
 * @module Checks that only root can change a file that gets capabilities. Otherwise another user could replace its
 * content, and the next apply would grant the capabilities to that user's program.
 */

import {
  enterParentDirectory,
  type FollowUpHooks,
  isPlanRead,
  knownStrings,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import type { CapabilityFacts } from "./facts.ts";
import type { CapabilitiesSettings } from "./schema.ts";

/** Completes a sentence that starts with the path of a file that must not get capabilities. */
export const untrustedFileReason =
  "can be changed or replaced by users other than root, who could then run any program with the capabilities. Make the file and its directories writable only by root, or use AmbientCapabilities in its systemd unit.";

/** Returns a script that enters the file's directory, and runs `otherwise` unless only root can change the file. */
export const checkTrustedFile = (
  path: string,
  otherwise: Script,
): Script => script`${enterParentDirectory(path, true)}
# shellcheck disable=SC2046 # Each field of the output is an argument.
set -- $(c3x_stat "$c3x_f_uid_mode" "./$c3x_name")
# shellcheck disable=SC2015 # A failure of any of the conditions is an error.
[ -z "$c3x_shared" ] && c3x_is_trusted "$1" && [ $((0x$2 & 0x12)) -eq 0 ] || ${otherwise}`;

/** Runs the check during a plan. The apply repeats it immediately before setcap(8). */
export const trustedFileFollowUp: FollowUpHooks<CapabilitiesSettings, CapabilityFacts> = {
  buildProbe: ({ facts, settings: { path, capabilities }, purpose }) =>
    isPlanRead(purpose) && facts.isFile && knownStrings(capabilities).length > 0
      ? { type: "script", script: script`(${checkTrustedFile(path, raw("echo untrusted"))}) || :` }
      : undefined,
  parse: ({ response: { stdout }, facts }) => ({ ...facts, isUntrusted: stdout.length > 0 }),
};
