/** @module Defines the structure of the explanations that `conn3x explain` prints. */
import type { ExplainedCode } from "./explained-codes.ts";

/** Paragraphs of plain text with code in backticks. A paragraph that starts with `- ` is a list item. */
export type ExplanationParagraphs = readonly string[];

/** Background and advice for one diagnostic code, or for several related codes. */
export interface DiagnosticExplanation {
  /** The diagnostic codes that the explanation covers. */
  readonly codes: readonly [ExplainedCode, ...ExplainedCode[]];
  readonly title: string;
  readonly cause: ExplanationParagraphs;
  /** The instructions for fixing the problem. The last paragraph introduces the example. */
  readonly fix: ExplanationParagraphs;
  readonly example: { readonly language: "hcl" | "sh" | "text"; readonly text: string };
  /** Notes about edge cases, which are shown after the example. */
  readonly notes?: ExplanationParagraphs;
  /** The path, relative to `docs`, of a guide with more information. */
  readonly guide?: `${string}.md`;
}

export interface ExplanationTopic {
  readonly title: string;
  readonly explanations: readonly DiagnosticExplanation[];
}

export const hcl = (text: string): DiagnosticExplanation["example"] => ({ language: "hcl", text });

export const shell = (...lines: readonly string[]): DiagnosticExplanation["example"] => ({
  language: "sh",
  text: lines.join("\n"),
});
