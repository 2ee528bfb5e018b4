/**
 * @module Passes unknown parts of OpenTofu's language on to the external engines. That language keeps growing, so an
 * unknown name in one of its blocks is an error only for the embedded engine.
 */
import { type Diagnostic, type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { findClosestName } from "../../diagnostics/suggestions.ts";
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration } from "../model.ts";

/** The type of the empty block that stands for an unknown argument or block in `Configuration.unsupportedBlocks`. */
export const unknownFeatureType = "unknown";

/**
 * Returns the diagnostic for an item that an external engine may support, or undefined if its name is one of `known` or
 * a misspelling of one.
 *
 * @param where the description of the enclosing block, such as `a variable`
 */
export function checkUnknownFeature(
  item: Attribute | Block,
  known: readonly string[],
  where: string,
): Diagnostic | undefined {
  const [name, range] = item.kind === "block" ? [item.type, item.typeRange] : [item.name, item.nameRange];
  if (known.includes(name) || findClosestName(name, known) !== undefined) return undefined;
  const detail = `The embedded engine does not support ${quoted(name)} in ${where}, but OpenTofu or Terraform may.`;
  return errorDiagnostic("external-engine-required", "External engine required", detail, { range });
}

/** Wraps `report` so that the results of {@link checkUnknownFeature} are added to `found` instead of being reported. */
export const collectUnknownFeatures =
  (found: Configuration["unsupportedBlocks"][number][], report: DiagnosticCallback): DiagnosticCallback =>
  (diagnostic) => {
    const { code, range, detail } = diagnostic;
    if (code !== "external-engine-required" || range === undefined) report(diagnostic);
    else found.push({ block: buildAt(range).block(unknownFeatureType, []), reason: detail });
  };
