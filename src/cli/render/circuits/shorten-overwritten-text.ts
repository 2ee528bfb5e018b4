/** @module Shortens the diff of an adopted file, whose old content is usually the distribution's commented default. */
import { line, type PlanOutputLine } from "../plan-line.ts";

const maxRemovedLines = 10;
const commentOrBlank = /^[\s␣␉␍]*(?:#|;|\/\/|$)/;

/**
 * Returns all added lines of a diff that removes many lines, but only the first removed lines that are not comments. A
 * last line counts the others. Any other diff is returned unchanged.
 */
export function shortenOverwrittenText(diff: readonly PlanOutputLine[]): readonly PlanOutputLine[] {
  const removed = diff.filter(({ mark }) => mark === "-");
  if (removed.length <= maxRemovedLines) return diff;
  const active = removed.filter(({ text }) => !commentOrBlank.test(text));
  const shown = new Set(active.slice(0, maxRemovedLines));
  const count = removed.length - shown.size;
  if (count === 1) return diff;
  const noun = shown.size === active.length ? "comments and blank lines" : "more lines";
  return [
    ...diff.filter((each) => each.mark !== "-" || shown.has(each)),
    line(removed[0]!.depth, "-", "", { text: `${count} ${noun} (use -expand to show them)` }),
  ];
}
