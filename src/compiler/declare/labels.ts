/** @module Validates block labels, such as the names of circuits, steps, handlers, variables and outputs. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Block, BlockLabel } from "../../lang/hcl/syntax-tree.ts";
import { isIdentifier } from "../../values/lexical-rules.ts";
import { type NamedBlockType, validateName } from "../generated-names.ts";

/** Returns the name label of a circuit, step, handler or module. Returns undefined after reporting invalid labels. */
export function readNameLabel(
  block: Block,
  role: NamedBlockType,
  report: DiagnosticCallback,
): BlockLabel | undefined {
  const [label, extra] = block.labels;
  if (label === undefined || extra !== undefined) {
    const summary = label === undefined ? `Missing ${role} name` : `Too many labels on ${role} block`;
    report(
      errorDiagnostic(
        "invalid-block-labels",
        summary,
        `The block must have exactly one label, which is its name: ${role} ${quoted(label?.value ?? "name")} { … }.`,
        {
          range: extra ?? block.header,
        },
      ),
    );
    return undefined;
  }
  const problem = validateName(role, label.value, label);
  if (problem === undefined) return label;
  report(problem);
  return undefined;
}

/**
 * Returns the single label of a block, which must be an identifier. Returns undefined after reporting invalid labels.
 */
export function readIdentifierLabel(block: Block, report: DiagnosticCallback): string | undefined {
  const [label, extra] = block.labels;
  if (label !== undefined && extra === undefined && isIdentifier(label.value)) return label.value;
  report(
    errorDiagnostic(
      "invalid-block-labels",
      `Invalid ${block.type} block labels`,
      `The block must have the form ${block.type} "name" { … }. The name must start with a letter or underscore and may contain only letters, digits, underscores and dashes.`,
      { range: extra ?? label ?? block.header },
    ),
  );
  return undefined;
}

/** Reports a label on a block that must not have labels. */
export function checkNoLabels(block: Block, report: DiagnosticCallback): void {
  const [label] = block.labels;
  if (label === undefined) return;
  report(
    errorDiagnostic(
      "unexpected-block-label",
      `Unexpected label on "${block.type}" block`,
      `Blocks of this type have no labels. Use ${block.type} { … }.`,
      {
        range: label,
      },
    ),
  );
}

/** Reports and removes every declaration that has the same name as an earlier one. */
export function removeDuplicateNames<D extends { readonly name: string; readonly nameRange: SourceRange }>(
  members: readonly D[],
  role: NamedBlockType,
  report: DiagnosticCallback,
): readonly D[] {
  const seen = new Map<string, D>();
  for (const member of members) {
    const first = seen.get(member.name);
    if (first === undefined) seen.set(member.name, member);
    else {
      report(
        errorDiagnostic(
          "duplicate-declaration",
          `Duplicate ${role} "${member.name}"`,
          `This name is already declared at ${formatFileAndLine(first.nameRange)}. Rename one of the two.`,
          { range: member.nameRange },
        ),
      );
    }
  }
  return [...seen.values()];
}

/** Formats the start of a range as a file name and line number, such as `main.circuit.hcl:12`. */
export const formatFileAndLine = (range: SourceRange): string =>
  `${range.file.name}:${range.file.lineOf(range.start)}`;
