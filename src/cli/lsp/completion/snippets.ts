/** @module Writes the snippet that inserts an argument or a block. The syntax is that of the Language Server Protocol. */
import { type Entry, listMembers } from "./entry.ts";

export function formatSnippet(entry: Entry): string {
  if (entry.role === "argument") return `${entry.name} = ${formatValue(entry, 1)}`;
  const labels = (entry.labels ?? []).map((label, index) => ` "\${${index + 1}:${label}}"`);
  const required = listMembers(entry).filter(({ isRequired }) => isRequired);
  const width = Math.max(...required.map(({ name }) => name.length));
  const lines = required.map(
    (one, index) => `\t${one.name.padEnd(width)} = ${formatValue(one, labels.length + index + 1)}`,
  );
  return [`${entry.name}${labels.join("")} {`, ...(lines.length === 0 ? ["\t$0"] : lines), "}"].join("\n");
}

function formatValue({ type, choices, refersTo }: Entry, tabStop: number): string {
  const stop = `$${tabStop}`;
  if (type?.kind === "list" || type?.kind === "set") return `[${stop}]`;
  if (choices !== undefined)
    return `\${${tabStop}|${choices.map((one) => one.replace(/[\\,|]/g, "\\$&")).join(",")}|}`;
  if (type?.kind === "string" || refersTo !== undefined) return `"${stop}"`;
  return type?.kind === "map" || type?.kind === "object" ? `{ ${stop} }` : stop;
}
