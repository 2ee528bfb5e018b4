/** @module Derives the edit that corrects a diagnostic. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { maskExcerpt } from "../../../diagnostics/source-masking.ts";
import { findClosestName, readSuggestion } from "../../../diagnostics/suggestions.ts";

export interface QuickFix {
  readonly title: string;
  /** The text that replaces the diagnostic's range. */
  readonly text: string;
}

/** Uses the diagnostic's replacement, or else applies the suggestion in its detail to the name that it is about. */
export function findQuickFix(
  diagnostic: Diagnostic,
  { file, start, end }: SourceRange,
): QuickFix | undefined {
  const written = file.text.slice(start, end);
  const text = diagnostic.replacement ?? applySuggestion(diagnostic, written);
  if (text === undefined || text === written) return undefined;
  const isShown = text.length <= 60 && !text.includes("\n") && maskExcerpt(file, start, end) === written;
  return { title: isShown ? `Change to ${text}` : "Apply the suggested correction", text };
}

/** Matches a name, a number or a path. A reference such as `var.port` consists of several. */
const wordPattern = /[\p{L}\p{N}_/-]+/gu;

function applySuggestion({ code, detail }: Diagnostic, written: string): string | undefined {
  // The suggestion of a failed call is about its input, such as a template, whose text is not in the range.
  const suggestion = code === "function-call-failed" ? undefined : readSuggestion(detail);
  if (suggestion === undefined) return undefined;
  const words = written.match(wordPattern) ?? [];
  // The suggestion for a whole name need not resemble it, as with `path` for Ansible's `dest`.
  const [, quote, whole] = /^("?)([\p{L}\p{N}_./-]+)\1$/u.exec(written) ?? [];
  if (whole !== undefined && (words.length === 1 || findClosestName(whole, [suggestion]) !== undefined))
    return `${quote}${suggestion}${quote}`;
  const misspelt = words.filter((word) => findClosestName(word, [suggestion]) !== undefined);
  // In `var.bar`, both words resemble `car`, but the root of a reference is valid if anything after it is checked.
  const [word, other] = misspelt.length > 1 && misspelt[0] === words[0] ? misspelt.slice(1) : misspelt;
  if (word === undefined || other !== undefined) return undefined;
  return written.replace(wordPattern, (one) => (one === word ? suggestion : one));
}
