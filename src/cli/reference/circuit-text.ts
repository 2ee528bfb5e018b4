/**
 * @module Ready-made circuits as text for a terminal.
 */
import { type Configuration, isGeneratedName, type Variable } from "../../compiler/index.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { formatEntry, formatSummaryList } from "./kind-text.ts";

/** @param pages by name; the paragraph below a page's title describes the circuit */
export const formatCircuitList = (pages: readonly (readonly [string, string])[], width: number): string =>
  formatSummaryList(
    pages.map(([name, page]) => [name, page.split("\n\n")[1] ?? ""]),
    width,
  );

/** Its page, then its variables and outputs. */
export function formatCircuit(page: string, { variables, outputs }: Configuration, width: number): string {
  const own = <T extends { readonly name: string }>(all: ReadonlyMap<string, T>) =>
    [...all.values()].filter(({ name }) => !isGeneratedName(name));
  return [
    page,
    "\n## Variables\n\n",
    ...own(variables).map((variable) => formatVariable(variable, width)),
    "\n## Outputs\n\n",
    ...own(outputs).map(({ name, description }) => formatEntry(name, "output", description, width)),
  ].join("");
}

const getSourceText = ({ file, start, end }: SourceRange): string => file.text.slice(start, end);

/** A type of several lines follows the description, with its comments. */
function formatVariable(variable: Variable, width: number): string {
  const type = variable.type === undefined ? "any" : getSourceText(variable.type);
  const isLong = type.includes("\n");
  const notes = [
    ...(isLong ? [] : [type]),
    variable.default === undefined ? "required" : `default ${getSourceText(variable.default)}`,
  ];
  const below = isLong ? `      ${type.replaceAll("\n", "\n    ")}\n` : "";
  return formatEntry(variable.name, notes.join(", "), variable.description, width) + below;
}
