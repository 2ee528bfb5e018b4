/** @module Builds the error for a script or command that failed on a host. */
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import { type LineMask, markOutput } from "../../diagnostics/program-output.ts";
import { findUnknownOwnerAdvice, type ReadOnlySession } from "../../host/ssh/index.ts";
import type { CommandResponse } from "../../resources/framework/operation.ts";
import { InstanceFailure } from "../provider-context.ts";
import {
  type HostOperationFailure,
  immutableFileAdvice,
  isNotPermitted,
  operationError,
} from "./host-diagnostics.ts";

/** Returns the standard error of a built-in script, or its standard output if standard error is empty. */
export function getScriptOutput({ stdout, stderr }: CommandResponse): string {
  const errorOutput = stderr.toString("utf8").trim();
  return errorOutput === "" ? stdout.toString("utf8").trim() : errorOutput;
}

/**
 * The maximum number of output lines in a message. The last lines are shown because they usually contain the cause of a
 * failure.
 */
const maxOutputLines = 20;

/**
 * Returns the last lines of a command's output, indented and marked for use in a message.
 * @param maskLine see {@link markOutput}
 */
export function formatOutputTail(output: string, maskLine?: LineMask): readonly string[] {
  const lines = output === "" ? [] : output.split("\n");
  markOutput(lines.slice(-maxOutputLines).join("\n"), maskLine);
  const shown =
    lines.length > maxOutputLines
      ? [
          `… (${lines.length - maxOutputLines} earlier lines omitted; use -v to show them)`,
          ...lines.slice(-maxOutputLines),
        ]
      : lines;
  return shown.map((line) => `  ${line}`);
}

/** Returns the error for an operation that exited with an unexpected status, with any advice that its output suggests. */
export function operationFailure(
  { login }: ReadOnlySession,
  operation: Pick<HostOperationFailure, "purpose" | "subject" | "hasStarted">,
  { status, cause }: Pick<CommandResponse, "status" | "cause">,
  shown: readonly string[],
  advice: string | undefined,
): InstanceFailure {
  const ownerAdvice = findUnknownOwnerAdvice(shown.join("\n"));
  const hints: string[] = [];
  if (advice !== undefined) hints.push(advice);
  if (shown.some(isNotPermitted)) hints.push(immutableFileAdvice);
  // A user's command has no "owner" setting, so the advice applies only to built-in operations.
  if (ownerAdvice !== undefined && operation.subject === undefined) hints.push(ownerAdvice);
  const error = operationError({ host: login.host, ...operation, status, output: shown, advice: hints });
  return new InstanceFailure(withFailureCause(error, cause));
}

/**
 * Formats both output streams of a failed command. Either may contain the cause, so a warning on standard error must
 * not hide a failed test on standard output.
 */
export function formatStreams(stdout: string, stderr: string, maskLine?: LineMask): readonly string[] {
  if (stdout === "" || stderr === "" || stdout === stderr)
    return formatOutputTail(stderr || stdout, maskLine);
  return [
    "Standard output:",
    ...formatOutputTail(stdout, maskLine),
    "Standard error:",
    ...formatOutputTail(stderr, maskLine),
  ];
}
