/**
 * @module Defines the machine-readable causes of failures on a host. A cause is passed separately from the message, so
 * messages can be reworded freely.
 *
 * A query reports the cause in a field or section of its response. A failing script prints a *cause line* to standard
 * error, which consists of the character 0x1e, `cause=` and the name. The session removes that line from the output, so
 * it never appears in a message.
 */

/** A cause of a failure on a host that changes how the failure is reported. Most failures have none. */
export type FailureCause = (typeof failureCauses)[number];

const failureCauses = [
  // Another user could redirect the path. `host/shell/walk/safe-walk.sh` has the rules.
  "unsafe-path",
  // The effective user lacks search permission on a parent directory.
  "search-denied",
  // The query failed, timed out or returned an unexpected response.
  "query-failed",
  // The host has several container engines, and the step selects none.
  "ambiguous-engine",
  // A user's command or a validation command could not be started.
  "not-started",
] as const;

/** Parses the name of a cause that a host script reported. Returns undefined if the name is empty or unknown. */
export const parseFailureCause = (name: string | undefined): FailureCause | undefined =>
  failureCauses.find((cause) => cause === name);

const causePrefix = "\x1ecause=";
// A terminal may end the line with a carriage return.
const causeLine = new RegExp(`${causePrefix}(${failureCauses.join("|")})\\r?(?:\\n|$)`, "g");

/** Separates the cause lines from a script's output. Returns the remaining text, and the last cause if there is one. */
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
 * Moves the cause lines of a script's output into the field `cause`, and keeps all other bytes. Standard output is
 * searched only after a failure, when it may include standard error because of `2>&1` or a terminal.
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

/**
 * Attaches a failure cause to a diagnostic or refusal. If the cause is undefined, the problem is returned unchanged.
 */
export const withFailureCause = <T extends object>(problem: T, failureCause: FailureCause | undefined): T =>
  failureCause === undefined ? problem : { ...problem, failureCause };
