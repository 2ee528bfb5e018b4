/** @module Lists the copies that the hosts have kept during an apply. */
import { shortenLongWords } from "../../diagnostics/terminal-text.ts";
import type { AppliedChangeResult } from "../../engine/json/index.ts";
import { renderTable } from "../history/record-text.ts";

/** The number of copies that are listed without `-expand`. */
const maxListedCopies = 50;

export const keptCopiesTitle = "Copies of replaced content";

/** Returns a table of the copies and the command that fetches one, or an empty string if there are none. */
export function renderKeptCopies(results: readonly AppliedChangeResult[], isExpanded = false): string {
  const rows = results.flatMap(({ change, copies = [] }) =>
    copies.map(({ id, path }) => [`  ${change.host ?? "-"}`, id, shortenLongWords(path, 200)]),
  );
  if (rows.length === 0) return "";
  const shown = isExpanded ? rows : rows.slice(0, maxListedCopies);
  const omitted = rows.length - shown.length;
  const rest = omitted === 0 ? "" : `  and ${omitted} more, which "conn3x copies" lists\n`;
  return `${renderTable(shown)}${rest}To get one back, run "conn3x copies ID -out DIR".\n`;
}
