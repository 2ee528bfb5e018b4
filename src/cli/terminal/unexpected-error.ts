/** @module Formats uncaught errors, which indicate a bug in Conn3x. */
import { describeErrorLocation, formatStackTrace } from "../../diagnostics/internal-error.ts";

/**
 * Formats an uncaught error without its message, which could contain secrets. The full stack trace is included if
 * `isTraced` is true.
 */
export function formatUnexpectedError(error: unknown, isTraced: boolean): string {
  const advice = isTraced
    ? formatStackTrace(error)
    : "This is a bug in Conn3x. Run the command again with CONN3X_TRACE=1 and include the stack trace in a bug report.";
  return `\nError: Internal error in Conn3x: ${describeErrorLocation(error)}\n${advice}\n`;
}
