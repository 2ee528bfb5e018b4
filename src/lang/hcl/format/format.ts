/**
 * @module Formats HCL source in the canonical style, for `conn3x fmt`.
 *
 * The output matches that of `tofu fmt`. Comments and the content of heredocs are not changed.
 */
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseFile } from "../parse/parse.ts";
import { layOut } from "./format-layout.ts";
import { rewrite } from "./format-rewrite.ts";
import { type FormatToken, joinTokens, scanFormatTokens } from "./format-tokens.ts";

/**
 * Formats the source of a configuration file in the canonical style. Source with syntax errors is returned unchanged.
 */
export function formatText(text: string): string {
  const tokens = canonicalTokens(text);
  return tokens === undefined ? text : joinTokens(tokens);
}

/** Returns the tokens of a configuration file in the canonical style, or undefined if the source has syntax errors. */
export function canonicalTokens(text: string): readonly FormatToken[] | undefined {
  const { body, diagnostics } = parseFile(new SourceFile("", text));
  if (hasErrors(diagnostics)) return undefined;
  const tokens = rewrite(scanFormatTokens(text), body);
  layOut(tokens);
  return tokens;
}
