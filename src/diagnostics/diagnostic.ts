/**
 * @module The form in which every layer reports problems: what is wrong, where, and what to do about it.
 */
import type { Path } from "../values/path.ts";
import type { SourceRange } from "./source.ts";

export type Severity = "error" | "warning";

export interface Diagnostic {
  readonly severity: Severity;
  /**
   * Identifies the problem, in lower-case kebab case: `unknown-kernel-parameter`. Unlike the text, a code is stable, so
   * programs match on it. docs/reference/diagnostics.md lists all codes.
   */
  readonly code: string;
  /** One line without a final full stop: what happened. */
  readonly summary: string;
  /** Whole sentences: why, and what to do. May have several lines. Never holds a sensitive value. */
  readonly detail: string;
  /**
   * The detail without values of the configuration, if it has any: for callers that do not know which are sensitive.
   */
  readonly withoutValues?: string;
  /** Where in the configuration. */
  readonly range?: SourceRange;
  /** The attribute of the resource, for a diagnostic from a resource kind. */
  readonly attribute?: Path;
  /** Address of the resource instance: `conn3x_file.web__config["web1"]`. */
  readonly address?: string;
  /** What the instance is in its circuit: `step config`, `handler nginx/reload`. */
  readonly member?: string;
  /** Name of the host in its circuit. */
  readonly host?: string;
  /** The error behind a defect, for a trace. It is never part of a message. */
  readonly cause?: unknown;
}

/** The code and summary of a problem whose detail is only known where it occurs. */
export type DiagnosticTitle = Pick<Diagnostic, "code" | "summary">;

export type DiagnosticLocation = Pick<Diagnostic, "range" | "attribute" | "address" | "member" | "host">;

export const errorDiagnostic = (
  code: string,
  summary: string,
  detail: string,
  location: DiagnosticLocation = {},
): Diagnostic => ({
  severity: "error",
  code,
  summary,
  detail,
  ...location,
});

export const warningDiagnostic = (
  code: string,
  summary: string,
  detail: string,
  location: DiagnosticLocation = {},
): Diagnostic => ({
  severity: "warning",
  code,
  summary,
  detail,
  ...location,
});

export const hasErrors = (diagnostics: readonly Diagnostic[]): boolean =>
  diagnostics.some((diagnostic) => diagnostic.severity === "error");

/** Completes a diagnostic from a saved plan. Plans that were saved before codes were introduced have none. */
export const withStoredCode = (
  stored: Omit<Diagnostic, "code"> & { readonly code?: string },
): Diagnostic => ({
  ...stored,
  code: stored.code ?? "saved-diagnostic",
});
