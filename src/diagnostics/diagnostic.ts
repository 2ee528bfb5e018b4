/**
 * @module Defines diagnostics, the errors and warnings that every layer uses to report a problem, its location and its
 * remedy.
 */
import type { HostName } from "../values/host-identifiers.ts";
import type { Path } from "../values/path.ts";
import type { FailureCause } from "./failure-cause.ts";
import { formatHostList } from "./name-list.ts";
import { quoted } from "./quote-names.ts";
import type { SourceFile, SourceRange } from "./source.ts";
import type { UnmaskedDetail } from "./unmasked-detail.ts";

export type Severity = "error" | "warning";

/** An error or warning that is reported to the user. */
export interface Diagnostic {
  readonly severity: Severity;
  /**
   * The identifier of the problem in lower-case kebab case, such as `unknown-kernel-parameter`. It is stable only if
   * `conn3x explain` has an explanation for it.
   */
  readonly code: string;
  /** A one-line title for the problem, without a final period. */
  readonly summary: string;
  /**
   * The cause and the next step, in complete sentences. It may span several lines and never contains a sensitive value.
   */
  readonly detail: string;
  /** The detail before it was masked. It exists only with `-show-sensitive`, and only {@link revealDetail} reads it. */
  readonly unmasked?: UnmaskedDetail;
  /**
   * An alternative `detail` text that quotes no configuration values. It is shown when Conn3x cannot determine which
   * values are sensitive.
   */
  readonly withoutValues?: string;
  /**
   * A one-phrase description for the table of failed steps, such as `could not restart the service web: status 1`. It
   * repeats part of the detail, so code that masks the detail must also call {@link maskShortReason}.
   */
  readonly shortReason?: string;
  /** The location of the problem in the configuration. */
  readonly range?: SourceRange;
  /**
   * The source text that corrects the problem if it replaces `range`. Editors offer it as a quick fix. It is not needed
   * if the detail suggests a similar name. It may contain a secret, so it never appears in output.
   */
  readonly replacement?: string;
  /** The path of the affected attribute, if the diagnostic is about a resource's settings. */
  readonly attribute?: Path;
  /** The address of the resource instance, such as `conn3x_file.web__config["web1"]`. */
  readonly address?: string;
  /**
   * The name of the step or handler in the plan, such as `web / nginx / reload on web1`. It replaces the address in
   * output.
   */
  readonly stepName?: string;
  /** The name of the affected host, such as `web1`. */
  readonly host?: HostName;
  /** The key of the object that a warning of a refresh blames. The warning is dropped if another step manages it. */
  readonly key?: readonly string[];
  /** The time at which the problem ends by itself, such as the expiry of a freeze, in RFC 3339 format. */
  readonly until?: string;
  /** The addresses of the instances whose changes a restore has undone after this failure (rule C24). */
  readonly restoredSteps?: readonly string[];
  /** The exception that caused an internal error. It is used for the stack trace and never appears in a message. */
  readonly cause?: unknown;
  /**
   * The machine-readable cause of a failure on a host, such as `unsafe-path`. The provider uses it to select the
   * severity and the advice. It is neither shown nor stored.
   */
  readonly failureCause?: FailureCause;
  /**
   * The keys of the host on which a step's problem depends. The plan fails if no earlier step can change any of them.
   * `inputs` stands for the objects that the step claims or reads, and `existence` for the creation of those that the
   * attribute names. By default, any change may resolve the problem. It is neither shown nor stored.
   */
  readonly dependsOn?: readonly ("inputs" | "existence" | readonly string[])[];
}

/** The code and summary of a diagnostic. The function that detects the problem adds the detail text. */
export type DiagnosticCodeAndSummary = Pick<Diagnostic, "code" | "summary">;

/** The fields of a diagnostic that identify where the problem occurred, and which text belongs there. */
export type DiagnosticLocation = Pick<
  Diagnostic,
  "range" | "replacement" | "attribute" | "address" | "stepName" | "host"
>;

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

/** Removes the fields `failureCause` and `dependsOn`, which have no use outside the provider. */
export const withoutFailureCause = <T extends Diagnostic>({
  failureCause: _,
  dependsOn: __,
  ...rest
}: T): Omit<T, "failureCause" | "dependsOn"> => rest;

/** Applies a function that masks or escapes text to the `shortReason` of a diagnostic, if it has one. */
export const maskShortReason = (diagnostic: Diagnostic, mask: (text: string) => string): Diagnostic =>
  diagnostic.shortReason === undefined
    ? diagnostic
    : { ...diagnostic, shortReason: mask(diagnostic.shortReason) };

/** Returns a diagnostic with its unmasked detail, if it has one. The result must only be printed. */
export const revealDetail = (diagnostic: Diagnostic): Diagnostic =>
  diagnostic.unmasked ? { ...diagnostic, detail: diagnostic.unmasked.reveal(diagnostic.detail) } : diagnostic;

export const hasErrors = (diagnostics: readonly Diagnostic[]): boolean =>
  diagnostics.some((diagnostic) => diagnostic.severity === "error");

/** A callback that receives diagnostics. It must not throw. */
export type DiagnosticCallback = (diagnostic: Diagnostic) => void;

/**
 * Sorts diagnostics stably by file and offset. Diagnostics without a location come first, and those outside `files`
 * come last.
 */
export function sortByLocation(
  diagnostics: readonly Diagnostic[],
  files: readonly SourceFile[],
): readonly Diagnostic[] {
  const order = new Map(files.map((file, index) => [file, index]));
  const fileIndex = ({ range }: Diagnostic) =>
    range === undefined ? -1 : (order.get(range.file) ?? files.length);
  return [...diagnostics].sort(
    (a, b) => fileIndex(a) - fileIndex(b) || (a.range?.start ?? 0) - (b.range?.start ?? 0),
  );
}

/** Adds sentences to a diagnostic's detail, on a new line. */
export const appendDetail = (diagnostic: Diagnostic, sentences: string): Diagnostic => ({
  ...diagnostic,
  detail: `${diagnostic.detail}\n${sentences}`,
});

/**
 * Appends a list of the other hosts that have the same problem to a diagnostic's detail.
 *
 * @param detail the detail for the first host
 * @param others the names of the other hosts in the order in which they were reported. It must not be empty.
 */
export function appendAffectedHosts(detail: string, others: readonly string[]): string {
  const named = formatHostList(others);
  const hosts = others.length === 1 ? `host "${named}"` : `${others.length} other hosts: ${named}`;
  return `${detail}\n\nThe same problem occurs on ${hosts}.`.trimStart();
}

/**
 * Returns the error for a part of the language that this version does not support.
 *
 * @param where the enclosing block, such as `a circuit`
 */
export const unsupportedFeatureError = (name: string, where: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "unsupported-feature",
    `Unsupported feature ${quoted(name)}`,
    `${quoted(name)} is valid in ${where}, but this version of Conn3x does not implement it. Remove it from the configuration.`,
    { range },
  );
