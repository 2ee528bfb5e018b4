/** @module Detects missing programs in scripts and reports them in plans. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { raw, type Script } from "../../host/shell/script.ts";
import programsLibrary from "./programs.sh";
import { errorAt } from "./setting-diagnostics.ts";

/**
 * Returns an error that a required program is not installed on the host.
 *
 * @param from the package that usually provides the program, if it has a different name
 */
export const missingProgramError = (setting: string, program: string, from = "it"): Diagnostic =>
  errorAt(
    setting,
    "program-not-installed",
    "Program is not installed",
    `${program} is not installed on the host. Install ${from} in an earlier step.`,
  );

/**
 * Defines three shell functions. `c3x_fail LINE…` exits with a message, `c3x_has PROGRAM` checks whether a program is
 * installed, and `c3x_need PROGRAM` exits with an error if it is not.
 */
export const programCheckFunctions: Script = raw(programsLibrary);
