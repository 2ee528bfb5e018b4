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
  const text = diagnostic.replacement ?? applySuggestion(diagnostic.detail, written);
  if (text === undefined || text === written) return undefined;
  const isShown = text.length <= 60 && !text.includes("\n") && maskExcerpt(file, start, end) === written;
  return { title: isShown ? `Change to ${text}` : "Apply the suggested correction", text };
}

/** Matches a name, a number or a path. A reference such as `var.port` consists of several. */
const wordPattern = /[\p{L}\p{N}_/-]+/gu;

function applySuggestion(detail: string, written: string): string | undefined {
  // A message that names a line and column is about a template, whose text is not in the range.
  if (/:\d+,\d+/.test(detail)) return undefined;
  const words = written.match(wordPattern) ?? [];
  const suggestion = readSuggestion(detail) ?? findAllowedValue(detail, words);
  if (suggestion === undefined) return undefined;
  // The suggestion for a whole name need not resemble it, as with `path` for Ansible's `dest`.
  const [, quote, whole] = /^("?)([\p{L}\p{N}_./-]+)\1$/u.exec(written) ?? [];
  if (whole !== undefined && (words.length === 1 || findClosestName(whole, [suggestion]) !== undefined))
    return `${quote}${suggestion}${quote}`;
  const misspelt = words.filter((word) => findClosestName(word, [suggestion]) !== undefined);
  // In `var.bar`, both words resemble `car`, but the message quotes only the unknown one.
  const [word, other] =
    misspelt.length > 1 ? misspelt.filter((one) => detail.includes(`"${one}"`)) : misspelt;
  if (word === undefined || other !== undefined) return undefined;
  return written.replace(wordPattern, (one) => (one === word ? suggestion : one));
}

/** Returns the value that a setting's message allows and that resembles the written one. */
function findAllowedValue(detail: string, words: readonly string[]): string | undefined {
  const [, list = "", actual = ""] = /must be one of (.*), not "([^"]*)"/.exec(detail) ?? [];
  return words.includes(actual) ? findClosestName(actual, list.match(wordPattern) ?? []) : undefined;
}
