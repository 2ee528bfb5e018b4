/**
 * @module Decides which operations are safe on a file that an attacker may have moved or hard-linked into place.
 * `safety-checks.sh` describes the rules.
 */

import { raw, type Script } from "../script.ts";
import { registerLibrary } from "../shared-script-fragments.ts";
import safetyChecksLibrary from "./safety-checks.sh";

/**
 * Defines the shell functions, such as `c3x_is_safe_to`, that check whether a file is safe to operate on if an attacker
 * could have planted it. The script must include `walkFunctions` first.
 */
export const safetyCheckFunctions: Script = registerLibrary(raw(safetyChecksLibrary));
