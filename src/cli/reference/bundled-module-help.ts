/** @module Formats terminal help for the ready-made circuits, which are reusable modules that ship with Conn3x. */
import type { Configuration, VariableBlock } from "../../compiler/index.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { formatEntry, formatSummaryList } from "./resource-type-help.ts";

/**
 * Formats a list of the bundled modules (ready-made circuits) from `[name, README]` pairs. The first paragraph of each
 * README is used as its summary.
 */
export const formatCircuitList = (pages: readonly (readonly [string, string])[], width: number): string =>
  formatSummaryList(
    pages.map(([name, page]) => [name, page.split("\n\n")[1] ?? ""]),
    width,
  );

/** Formats the help for a bundled module (a ready-made circuit): its README, followed by its variables and outputs. */
export function formatCircuit(page: string, { variables, outputs }: Configuration, width: number): string {
  const own = <T extends { readonly isGenerated?: true }>(all: ReadonlyMap<string, T>) =>
    [...all.values()].filter(({ isGenerated }) => !isGenerated);
  return [
    page,
    "\n## Variables\n\n",
    ...own(variables).map((variable) => formatVariable(variable, width)),
    "\n## Outputs\n\n",
    ...own(outputs).map(({ name, description }) => formatEntry(name, "output", description, width)),
  ].join("");
}

const getSourceText = ({ file, start, end }: SourceRange): string => file.text.slice(start, end);

/**
 * Formats the help entry for an input variable. If the type spans several lines, its source is printed below the
 * description.
 */
function formatVariable(variable: VariableBlock, width: number): string {
  const type = variable.type === undefined ? "any" : getSourceText(variable.type);
  const isLong = type.includes("\n");
  const notes = [
    ...(isLong ? [] : [type]),
    variable.default === undefined ? "required" : `default ${getSourceText(variable.default)}`,
  ];
  const below = isLong ? `      ${type.replaceAll("\n", "\n    ")}\n` : "";
  return formatEntry(variable.name, notes.join(", "), variable.description, width) + below;
}
