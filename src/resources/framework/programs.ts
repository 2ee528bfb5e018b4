/**
 * @module Programs that a host may lack: the test in a script, and the error of a plan.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { raw, type Script } from "../../host/shell/script.ts";
import { obstacle } from "./obstacles.ts";
import programsLibrary from "./programs.sh";

/** @param from the package that usually has the program, where its name is another */
export const missingProgram = (setting: string, program: string, from = "it"): Diagnostic =>
  obstacle(
    setting,
    "program-not-installed",
    "Program is not installed",
    `${program} is not installed on the host. Install ${from} in an earlier step.`,
  );

/** `c3x_fail LINE…` ends a script with a message, `c3x_has PROGRAM` tests for a program, `c3x_need PROGRAM` fails without it. */
export const failures: Script = raw(programsLibrary);
