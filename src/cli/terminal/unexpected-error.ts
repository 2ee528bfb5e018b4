/**
 * @module What is reported of an error that no layer expected.
 */
import { describeErrorLocation, formatStackTrace } from "../../diagnostics/internal-error.ts";

/** @param isTraced whether all of the stack is wanted, to report it with */
export function formatUnexpectedError(error: unknown, isTraced: boolean): string {
  const advice = isTraced
    ? formatStackTrace(error)
    : "This is a bug in Conn3x. Run the command again with CONN3X_TRACE=1 and include the stack trace in a bug report.";
  return `\nError: Internal error in Conn3x: ${describeErrorLocation(error)}\n${advice}\n`;
}
