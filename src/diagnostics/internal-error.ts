/**
 * @module Reports internal errors, which are bugs that no configuration should be able to trigger.
 *
 * The message of an unexpected error is never shown, because it may contain a sensitive value. For example,
 * `JSON.parse` quotes its input, and Node.js quotes arguments. Only the error's name and location are shown.
 */
import { type Diagnostic, errorDiagnostic } from "./diagnostic.ts";

/**
 * An error in third-party code, such as a plug-in. It is reported with its own diagnostic instead of as a bug in
 * Conn3x.
 */
export class ThirdPartyCodeError extends Error {
  readonly diagnostic: Diagnostic;

  constructor(diagnostic: Diagnostic) {
    super(`${diagnostic.summary}: ${diagnostic.detail}`);
    this.diagnostic = diagnostic;
  }
}

/**
 * Converts an unexpected exception to an "Internal error in Conn3x" diagnostic.
 *
 * @param error the thrown value, which is stored as `cause` for printing the stack trace
 * @param during the activity that failed, such as `handling PlanResourceChange`
 */
export function internalErrorDiagnostic(error: unknown, during?: string): Diagnostic {
  if (error instanceof ThirdPartyCodeError) return error.diagnostic;
  const where = during === undefined ? "" : ` while ${during}`;
  const detail = `An unexpected error stopped the operation${where}: ${describeErrorLocation(error)}. This is a bug in Conn3x. Please report it with the stack trace. To print the trace, set CONN3X_TRACE=1 for conn3x, or TF_LOG_PROVIDER=error for OpenTofu and Terraform.`;
  return { ...errorDiagnostic("internal-error", "Internal error in Conn3x", detail), cause: error };
}

/** Returns the stack trace of an internal error, or undefined for any other diagnostic. */
export const getStackTrace = ({ cause }: Diagnostic): string | undefined =>
  cause === undefined ? undefined : formatStackTrace(cause);

/** An error whose message never contains configuration values, so it can be shown without leaking secrets. */
export class DisplayableError extends Error {}

/**
 * Describes an error by its name and top stack frame, such as `TypeError at run (file.ts:1:2)`. A {@link DisplayableError} is
 * described by its message.
 */
export function describeErrorLocation(error: unknown): string {
  if (error instanceof DisplayableError) return error.message;
  const [first] = getStackFrames(error);
  return first === undefined ? getErrorName(error) : `${getErrorName(error)} ${first.trim()}`;
}

/** Formats the name and full stack of an error, without its message. */
export const formatStackTrace = (error: unknown): string =>
  [getErrorName(error), ...getStackFrames(error)].join("\n");

/**
 * Returns the name of an error, such as `TypeError`. Anything other than a short identifier is replaced with `Error`,
 * because it could contain sensitive data.
 */
const getErrorName = (error: unknown): string => {
  if (!(error instanceof Error)) return typeof error;
  return /^\w{1,60}$/.test(error.name) ? error.name : "Error";
};

/** Returns the frames of an error's stack, skipping the message, which may span several lines. */
function getStackFrames(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [];
  const { message, stack = "" } = error;
  return (stack.includes(message) ? stack.slice(stack.indexOf(message) + message.length) : stack)
    .split("\n")
    .filter((line) => /^ +at .*(?::\d+:\d+\)?|\(<anonymous>\)|\(native\))$/.test(line));
}
