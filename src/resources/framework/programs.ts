/**
 * @module Programs that a host may lack: the test in a script, and the error of a plan.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { type Script, script } from "../../host/shell/script.ts";
import { obstacle } from "./obstacles.ts";

/** @param from the package that usually has the program, where its name is another */
export const missingProgram = (setting: string, program: string, from = "it"): Diagnostic =>
  obstacle(
    setting,
    "program-not-installed",
    "Program is not installed",
    `The host has no ${program}. Install ${from} in an earlier step.`,
  );

/** `c3x_fail LINE…` ends a script with a message, `c3x_has PROGRAM` tests for a program, `c3x_need PROGRAM` fails without it. */
export const failures: Script = script`c3x_fail() { printf '%s\n' "$@" >&2; exit 1; }
c3x_has() { command -v "$1" >/dev/null 2>&1; }
c3x_need() { c3x_has "$1" || c3x_fail "the host has no $1: install it in an earlier step"; }`;
