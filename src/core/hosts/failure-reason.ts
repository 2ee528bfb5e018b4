/**
 * @module Describes a failed operation on a host: as a diagnostic, and as one line for the table of failures.
 *
 * The line is cut out of the diagnostic's detail instead of being stored beside it, because secrets are masked in the detail
 * later. Both directions are in this module and share their punctuation, so the wording can change freely.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";

/** The endings of the detail's first line. */
const headlineEndings = { withOutput: ", and it said:", withoutOutput: "." } as const;

export interface OperationFailure {
  readonly host: string;
  /** What the operation does, as a verb phrase: `restart the service web`. */
  readonly purpose: string;
  readonly status: number;
  /** The lines of the operation's output that are shown. */
  readonly output: readonly string[];
  /** Lines that follow the output. */
  readonly advice: readonly string[];
}

/** Creates the error for an operation that ended with a non-zero status. */
export function operationError({ host, purpose, status, output, advice }: OperationFailure): Diagnostic {
  const ending = output.length === 0 ? headlineEndings.withoutOutput : headlineEndings.withOutput;
  const detail = [`${host}: could not ${purpose}: status ${status}${ending}`, ...output, ...advice];
  return errorDiagnostic("operation-failed", "Operation failed on the host", detail.join("\n"));
}

/** Returns one line that explains a diagnostic. That is its summary, except for the generic one of {@link operationError}. */
export function failureReason(diagnostic: Pick<Diagnostic, "code" | "summary" | "detail">): string {
  const { code, summary, detail } = diagnostic;
  if (code !== "operation-failed") return summary;
  const headline = /^\S+: (.+)$/.exec(detail.split("\n", 1)[0]!)?.[1] ?? "";
  const ending = Object.values(headlineEndings).find((one) => headline.endsWith(one));
  const reason = ending === undefined ? "" : headline.slice(0, -ending.length);
  return reason === "" ? summary : `${reason[0]!.toUpperCase()}${reason.slice(1)}`;
}
