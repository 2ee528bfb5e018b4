/** @module Defines the structure of the explanations that `conn3x explain` prints. */
import type { ExplainedCode } from "./explained-codes.ts";

/** Paragraphs of plain text with code in backticks. A paragraph that starts with `- ` is a list item. */
export type Paragraphs = readonly string[];

/** Background and advice for one diagnostic code, or for several related codes. */
export interface Explanation {
  /** The diagnostic codes that the explanation covers. The first is its heading in docs/reference/errors.md. */
  readonly codes: readonly [ExplainedCode, ...ExplainedCode[]];
  readonly title: string;
  readonly cause: Paragraphs;
  /** The instructions for fixing the problem. The last paragraph introduces the example. */
  readonly fix: Paragraphs;
  readonly example: { readonly language: "hcl" | "sh" | "text"; readonly text: string };
  /** Notes about edge cases, which are shown after the example. */
  readonly notes?: Paragraphs;
  /** The name of a page in `docs` that covers the subject. */
  readonly guide?: `${string}.md`;
}

export interface Topic {
  readonly title: string;
  readonly explanations: readonly Explanation[];
}

export const hcl = (text: string): Explanation["example"] => ({ language: "hcl", text });

export const shell = (...lines: readonly string[]): Explanation["example"] => ({
  language: "sh",
  text: lines.join("\n"),
});
