/**
 * @module Defines machine-readable codes for failures on a host. The code is passed separately from the error message,
 * so messages can be reworded freely.
 *
 * A read-only query returns the code in its response. A failing script prints a marker line to standard error: the byte
 * 0x1e followed by `cause=NAME`. That line is stripped from the output before the user sees it.
 */

/**
 * A machine-readable code for a failure on a host, such as `unsafe-path`. It determines the severity of the diagnostic
 * and the advice shown. Most failures do not have a code.
 */
export type FailureCause = (typeof failureCauses)[number];

const failureCauses = [
  // Another user could redirect the path, for example with a symlink attack. See `host/shell/walk/safe-walk.sh`.
  "unsafe-path",
  // Another user may have moved a private file to the path, so its content was not read.
  "content-withheld",
  // A file is private, and the step does not state whether its content is secret.
  "sensitivity-unset",
  // The user that runs the script lacks search (`x`) permission on a parent directory.
  "search-denied",
  // A directory is at the path of a file.
  "is-directory",
  // A command that reads the host's current state failed, timed out or returned unexpected output.
  "query-failed",
  // Several container engines are installed on the host, and the step does not specify which one to use.
  "ambiguous-engine",
  // A user's command or a validation command could not be started.
  "not-started",
  // Another process changed a file during its read, or between the read and the write of an edit (rule P7).
  "edit-conflict",
] as const;

/** Parses the name of a cause that a host script reported. Returns undefined if the name is empty or unknown. */
export const parseFailureCause = (name: string | undefined): FailureCause | undefined =>
  failureCauses.find((cause) => cause === name);

const causePrefix = "\x1ecause=";
// A terminal may end the line with a carriage return.
const causeLine = new RegExp(`${causePrefix}(${failureCauses.join("|")})\\r?(?:\\n|$)`, "g");

/**
 * Removes the `cause=NAME` marker lines from a script's output. Returns the remaining text and the last reported
 * failure cause.
 */
export function takeCauseLines(output: string): {
  readonly text: string;
  readonly cause: FailureCause | undefined;
} {
  const cause = parseFailureCause([...output.matchAll(causeLine)].at(-1)?.[1]);
  return { text: output.replace(causeLine, ""), cause };
}

interface ScriptOutput {
  readonly status: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

/**
 * Strips the `cause=NAME` marker lines from a script's output and returns the name as `cause`. If the script failed,
 * stdout is searched as well as stderr, because `2>&1` or a terminal may have merged the two.
 */
export function extractFailureCause(output: ScriptOutput): ScriptOutput & { readonly cause?: FailureCause } {
  const stderr = takeFromBytes(output.stderr);
  const stdout = output.status === 0 ? undefined : takeFromBytes(output.stdout);
  const cause = stderr?.cause ?? stdout?.cause;
  if (cause === undefined) return output;
  return { ...output, stdout: stdout?.bytes ?? output.stdout, stderr: stderr?.bytes ?? output.stderr, cause };
}

function takeFromBytes(bytes: Buffer) {
  if (!bytes.includes(causePrefix)) return undefined;
  // Latin-1 maps each byte to one character and back.
  const { text, cause } = takeCauseLines(bytes.toString("latin1"));
  return { bytes: Buffer.from(text, "latin1"), cause };
}

/** Returns a copy of an error object with its `failureCause` set, or the original object if the cause is undefined. */
export const withFailureCause = <T extends object>(problem: T, failureCause: FailureCause | undefined): T =>
  failureCause === undefined ? problem : { ...problem, failureCause };
