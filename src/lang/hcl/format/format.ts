/**
 * @module Formats HCL source in the canonical style, for `conn3x fmt`.
 *
 * The output matches that of `tofu fmt`. Comments and the content of heredocs are not changed.
 */
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseFile } from "../parse/parse.ts";
import { scan } from "../scan/scan.ts";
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

/** Checks whether two configuration files differ only in the spaces between their tokens, and so have the same meaning. */
export function haveSameTokens(text: string, other: string): boolean {
  if (text === other) return true;
  // The scanner skips a leading byte order mark, which becomes an error if a header is added before it.
  if (text.startsWith("\ufeff") !== other.startsWith("\ufeff")) return false;
  const [a, b] = [scan(text, "configuration"), scan(other, "configuration")];
  if (a.count !== b.count) return false;
  for (let at = 0; at < a.count; at++)
    if (text.slice(a.starts[at], a.ends[at]) !== other.slice(b.starts[at], b.ends[at])) return false;
  return true;
}
