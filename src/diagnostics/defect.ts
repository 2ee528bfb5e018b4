/**
 * @module Reports defects: errors that no configuration should be able to cause.
 *
 * The message of an unexpected error is never shown, because it may quote a value: `JSON.parse` quotes its input, and Node.js
 * quotes arguments. Only the error's name and location are shown.
 */
import { type Diagnostic, errorDiagnostic } from "./diagnostic.ts";

/** A fault of code that is not Conn3x's, such as a plug-in's. Where defects are caught, it is reported by its own diagnostic. */
export class ForeignFault extends Error {
  constructor(readonly diagnostic: Diagnostic) {
    super(`${diagnostic.summary}: ${diagnostic.detail}`);
  }
}

/**
 * @param error what was thrown; kept for whoever shows traces
 * @param during the activity that failed, such as `handling PlanResourceChange`
 */
export function defect(error: unknown, during?: string): Diagnostic {
  if (error instanceof ForeignFault) return error.diagnostic;
  const where = during === undefined ? "" : ` while ${during}`;
  const detail = `An unexpected error stopped the operation${where}: ${unexpectedLocation(error)}. This is a bug in Conn3x. Please report it with the stack trace. To print the trace, set CONN3X_TRACE=1 for conn3x, or TF_LOG_PROVIDER=error for OpenTofu and Terraform.`;
  return { ...errorDiagnostic("internal-error", "Internal error in Conn3x", detail), cause: error };
}

/** Where a defect happened, with all of the stack; undefined for other diagnostics. */
export const traceOf = ({ cause }: Diagnostic): string | undefined =>
  cause === undefined ? undefined : unexpectedTrace(cause);

/** An error whose message has no value in it: it may be shown. */
export class PlainError extends Error {}

/** `TypeError at doIt (…/file.ts:1:2)` */
export function unexpectedLocation(error: unknown): string {
  if (error instanceof PlainError) return error.message;
  const [first] = framesOf(error);
  return first === undefined ? nameOf(error) : `${nameOf(error)} ${first.trim()}`;
}

/** The error without its message: its name and all of the stack. */
export const unexpectedTrace = (error: unknown): string => [nameOf(error), ...framesOf(error)].join("\n");

/** A name that somebody gave an error may be anything. */
const nameOf = (error: unknown): string => {
  if (!(error instanceof Error)) return typeof error;
  return /^\w{1,60}$/.test(error.name) ? error.name : "Error";
};

/** The lines of a stack below the message, which may have several lines itself. */
function framesOf(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [];
  const { message, stack = "" } = error;
  return (stack.includes(message) ? stack.slice(stack.indexOf(message) + message.length) : stack)
    .split("\n")
    .filter((line) => /^ +at .*(?::\d+:\d+\)?|\(<anonymous>\)|\(native\))$/.test(line));
}
