/** @module Reads `analyzer` blocks. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { AnalyzerBlock } from "../model.ts";
import { readBody } from "./body-reader.ts";
import { readIdentifierLabel } from "./labels.ts";

/** Reads an `analyzer` block. Any argument is accepted, because each analyzer validates its own settings. */
export function declareAnalyzer(block: Block, report: DiagnosticCallback): AnalyzerBlock | undefined {
  const name = readIdentifierLabel(block, report);
  if (name === undefined) return undefined;
  const names = block.body.items.map((item) => (item.kind === "block" ? item.type : item.name));
  const { attributes } = readBody(
    block.body,
    { where: "an analyzer", attributes: names, blocks: [] },
    report,
  );
  const settings = new Map([...attributes].map(([key, { expression }]) => [key, expression]));
  const source = readSource(settings.get("source"), report);
  settings.delete("source");
  return { name, source, settings, range: block.header };
}

function readSource(expression: Expression | undefined, report: DiagnosticCallback): string | undefined {
  if (expression === undefined) return undefined;
  const source = literalString(expression);
  if (source) return source;
  const detail =
    'Analyzers are loaded before any expression is evaluated. Use a path such as source = "./policy/house.ts".';
  report(
    errorDiagnostic("literal-required", '"source" must be a literal path', detail, {
      range: expression,
    }),
  );
  return undefined;
}

/**
 * Warns about `analyzer` blocks in a child module. They are ignored, so a module cannot load code or disable its
 * caller's rules.
 */
export function warnAboutAnalyzersInModule(
  analyzers: readonly AnalyzerBlock[],
  report: DiagnosticCallback,
): void {
  const detail =
    "Analyzers can be configured only in the root module, and apply to all child modules. Move this block to the root module.";
  for (const { range } of analyzers)
    report(
      warningDiagnostic("analyzer-in-module", "An analyzer in a module has no effect", detail, { range }),
    );
}
