/**
 * @module Decides which operations are safe on a file that an attacker may have moved or hard-linked into place.
 * `safety-checks.sh` describes the rules.
 */

import { raw, type Script } from "../script.ts";
import { registerFragment } from "../shared-script-fragments.ts";
import safetyChecksLibrary from "./safety-checks.sh";

/**
 * Defines `c3x_is_safe_to`, `c3x_with_open_file` and the other functions of `safety-checks.sh`. It must follow `walkFunctions`.
 */
export const safetyCheckFunctions: Script = registerFragment(raw(safetyChecksLibrary));
