/** @module A diagnostic as plain data, which can pass between threads and follow the edits of its file. */
import type { Diagnostic, Severity } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { maskSourceSecrets } from "../../../diagnostics/source-masking.ts";
import { findQuickFix, type QuickFix } from "./quick-fix.ts";

export interface Problem {
  readonly start: number;
  readonly end: number;
  /** `information` marks something that the server could not check. */
  readonly severity: Severity | "information";
  readonly code: string;
  /** The summary and the detail, with secrets masked. */
  readonly message: string;
  readonly fix?: QuickFix | undefined;
}

/** The problems in one version of a file. */
export interface FileProblems {
  readonly text: string;
  readonly problems: readonly Problem[];
}

/** @param place where to show the problem. A problem that is shown away from its own range has no quick fix. */
export function toProblem(diagnostic: Diagnostic, place: SourceRange): Problem {
  const masked = maskSourceSecrets(diagnostic);
  const { severity, code, summary, detail, range } = masked;
  const isElsewhere = range !== undefined && range !== place;
  const origin = isElsewhere ? `${range.file.name}:${range.file.lineOf(range.start)}: ` : "";
  return {
    start: place.start,
    end: place.end,
    severity,
    code,
    message: `${origin}${summary}\n${detail}`.trimEnd(),
    fix: range === place ? findQuickFix(masked, place) : undefined,
  };
}

/** Moves problems to their offsets in a newer text, and drops those that touch the edited part. */
export function followEdit({ text: before, problems }: FileProblems, text: string): readonly Problem[] {
  if (before === text) return problems;
  const shorter = Math.min(before.length, text.length);
  let [prefix, suffix] = [0, 0];
  while (prefix < shorter && before[prefix] === text[prefix]) prefix++;
  while (prefix + suffix < shorter && before.at(-1 - suffix) === text.at(-1 - suffix)) suffix++;
  const shift = text.length - before.length;
  return problems.flatMap((problem) => {
    const { start, end } = problem;
    if (end < prefix) return problem;
    return start > before.length - suffix ? { ...problem, start: start + shift, end: end + shift } : [];
  });
}
