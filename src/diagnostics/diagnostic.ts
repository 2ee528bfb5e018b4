/**
 * @module The form in which every layer reports problems: what is wrong, where, and what to do about it.
 */
import type { Path } from "../values/path.ts";
import type { FailureCause } from "./failure-cause.ts";
import { quoted } from "./quoted.ts";
import type { SourceFile, SourceRange } from "./source.ts";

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
  /**
   * The failure as one phrase, for a table of failed steps: `could not restart the service web: status 1`. It repeats a part of
   * the detail, so code that masks the detail must also call {@link maskShortReason}.
   */
  readonly shortReason?: string;
  /** Where in the configuration. */
  readonly range?: SourceRange;
  /** The attribute of the resource, for a diagnostic from a resource kind. */
  readonly attribute?: Path;
  /** Address of the resource instance: `conn3x_file.web__config["web1"]`. */
  readonly address?: string;
  /** The name of the step or handler in the plan: `web / nginx / reload on web1`. It is shown instead of the address. */
  readonly stepName?: string;
  /** Name of the host in its circuit. */
  readonly host?: string;
  /** The error behind a defect, for a trace. It is never part of a message. */
  readonly cause?: unknown;
  /**
   * The machine-readable cause of the failure on a host that the detail describes, such as `unsafe-path`. It selects the severity
   * and the advice inside the provider, and is not shown or stored.
   */
  readonly failureCause?: FailureCause;
}

/** The code and summary of a problem whose detail is only known where it occurs. */
export type DiagnosticTitle = Pick<Diagnostic, "code" | "summary">;

export type DiagnosticLocation = Pick<Diagnostic, "range" | "attribute" | "address" | "stepName" | "host">;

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

/** Removes the field `failureCause`, which has no use outside the provider. */
export const withoutFailureCause = <T extends Diagnostic>({
  failureCause: _,
  ...rest
}: T): Omit<T, "failureCause"> => rest;

/** Applies a function that masks or escapes text to the `shortReason` of a diagnostic, if it has one. */
export const maskShortReason = (diagnostic: Diagnostic, mask: (text: string) => string): Diagnostic =>
  diagnostic.shortReason === undefined
    ? diagnostic
    : { ...diagnostic, shortReason: mask(diagnostic.shortReason) };

export const hasErrors = (diagnostics: readonly Diagnostic[]): boolean =>
  diagnostics.some((diagnostic) => diagnostic.severity === "error");

/** Completes a diagnostic from a saved plan. Plans that were saved before codes were introduced have none. */
export const withStoredCode = (
  stored: Omit<Diagnostic, "code"> & { readonly code?: string },
): Diagnostic => ({
  ...stored,
  code: stored.code ?? "saved-diagnostic",
});

/** Receives a diagnostic. It never throws. */
export type Report = (diagnostic: Diagnostic) => void;

/** Diagnostics without a location first, then file by file from the top down, those of other files last; a stable order. */
export function inFileOrder(
  diagnostics: readonly Diagnostic[],
  files: readonly SourceFile[],
): readonly Diagnostic[] {
  const order = new Map(files.map((file, index) => [file, index]));
  const fileOf = ({ range }: Diagnostic) =>
    range === undefined ? -1 : (order.get(range.file) ?? files.length);
  return [...diagnostics].sort(
    (a, b) => fileOf(a) - fileOf(b) || (a.range?.start ?? 0) - (b.range?.start ?? 0),
  );
}

/** More hosts than this are counted. */
const mostHosts = 20;

/**
 * Appends to a diagnostic's detail the other hosts that have the same problem.
 *
 * @param detail the detail for one host
 * @param others the names of the other hosts, in the order of reporting; not empty
 */
export function sameOn(detail: string, others: readonly string[]): string {
  const named = others.slice(0, mostHosts).join(", ");
  const more = others.length > mostHosts ? ` and ${others.length - mostHosts} more` : "";
  const count = others.length === 1 ? "1 more host" : `${others.length} more hosts`;
  return `${detail}\n\nThis also affects ${count}: ${named}${more}.`.trimStart();
}

/**
 * Returns the error for a part of the language that this version does not support.
 *
 * @param where the enclosing block, such as `a circuit`
 */
export const notYet = (name: string, where: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "unsupported-feature",
    `Unsupported feature ${quoted(name)}`,
    `${quoted(name)} is valid in ${where}, but this version of Conn3x does not implement it. Remove it from the configuration.`,
    { range },
  );
