/** @module Defines findings, which are rule violations together with their severity and source location. */
import type { Diagnostic, Severity } from "../diagnostics/diagnostic.ts";
import type { SourceRange } from "../diagnostics/source.ts";
import { compareText } from "../values/set-order.ts";
import type { RuleDescription } from "./analyzer.ts";

/** A rule that is enabled in this run. Its `id` is prefixed with the analyzer's name. */
export interface ActiveRule extends RuleDescription {
  readonly severity: Severity;
}

/** A rule violation with the details that are needed to report it, such as its severity and source location. */
export interface Finding {
  readonly rule: ActiveRule;
  readonly severity: Severity;
  readonly undecided: boolean;
  /** The rule's message, with secrets masked. */
  readonly message: string;
  /** The affected resource instances. The list is empty if the finding applies to the plan as a whole. */
  readonly instances: readonly { readonly address: string; readonly host: string | null }[];
  readonly path: readonly (string | number)[];
  readonly range: SourceRange | undefined;
  /** The source locations of the `module` blocks that enclose the finding, innermost first. */
  readonly calls: readonly SourceRange[];
  /** Whether the finding's source lines are free of secrets and therefore safe to display. */
  readonly isQuotable?: boolean;
  /** The justification from `allow_findings` or `exceptions` if the finding is waived, and otherwise undefined. */
  readonly allowed: string | undefined;
}

/** The result of running analyzers on a plan. */
export interface PlanAnalysisResult {
  readonly rules: readonly ActiveRule[];
  readonly findings: readonly Finding[];
  /**
   * The diagnostics about the analyzers themselves or their configuration. If any is an error, the findings may be
   * incomplete.
   */
  readonly problems: readonly Diagnostic[];
}

export const createFailedAnalysis = (problems: readonly Diagnostic[]): PlanAnalysisResult => ({
  rules: [],
  findings: [],
  problems,
});

/** Returns the findings that have not been waived through `allow_findings` or `exceptions`. */
export const getUnallowedFindings = ({ findings }: PlanAnalysisResult): readonly Finding[] =>
  findings.filter(({ allowed }) => allowed === undefined);

/** Merges findings that have the same rule, message and location, and sorts the result by file and position. */
export function mergeFindings(findings: readonly Finding[]): readonly Finding[] {
  const same = Map.groupBy(findings, ({ rule, undecided, message, range, allowed }) =>
    JSON.stringify([rule.id, undecided, message, range?.file.name, range?.start, allowed]),
  );
  return [...same.values()]
    .map((group) => ({
      ...group[0]!,
      instances: [
        ...new Map(group.flatMap(({ instances }) => instances).map((one) => [one.address, one])).values(),
      ],
    }))
    .sort(
      ({ range: a }, { range: b }) =>
        compareText(a?.file.name ?? "", b?.file.name ?? "") || (a?.start ?? 0) - (b?.start ?? 0),
    );
}
