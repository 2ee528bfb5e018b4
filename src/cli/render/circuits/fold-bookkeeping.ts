/** @module Replaces the rows of a circuit that need no review with one line. */

import { type InstanceDisplayStatus, plannedLabel, stateAppearances } from "./status-labels.ts";

interface Row {
  readonly state: InstanceDisplayStatus;
  readonly isFoldable: boolean;
  readonly changes: readonly unknown[];
}

/** Fewer rows are as quick to read as their count, and they state why an object is left on its host. */
const minFoldedRows = 3;
/** Among this many rows, a forgotten step is skimmed and mistaken for a removal from the host. */
const minSkimmedRows = 7;

/**
 * Returns the rows to show, and a line such as `No effect on hosts: 30 to leave on the host, 12 to forget` for the others.
 * The line counts instances, as the summary does. It is empty if all rows are shown.
 */
export function foldBookkeeping<R extends Row>(
  all: readonly R[],
  isApplied = false,
): { readonly rows: readonly R[]; readonly folded: string } {
  const foldable = all.filter(({ isFoldable }) => isFoldable);
  const hidden = new Set(
    foldable.filter(
      ({ state }) =>
        state === "checked" ||
        (state === "forgotten" && all.length >= minSkimmedRows) ||
        foldable.length >= minFoldedRows,
    ),
  );
  const counts = [...Map.groupBy([...hidden], ({ state }) => state)].map(([state, rows]) => {
    const count = rows.reduce((sum, { changes }) => sum + changes.length, 0);
    return `${count} ${isApplied ? stateAppearances[state].label : plannedLabel(state)}`;
  });
  return {
    rows: all.filter((row) => !hidden.has(row)),
    folded: counts.length === 0 ? "" : `No effect on hosts: ${counts.join(", ")}`,
  };
}
