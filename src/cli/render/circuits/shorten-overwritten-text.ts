/** @module Shortens the diff of an adopted file, whose old content is usually the distribution's commented default. */
import { line, type PlanOutputLine } from "../plan-line.ts";

const maxRemovedLines = 10;
// A diff shows a space, a tab and a carriage return as these three symbols.
const commentOrBlank = /^[\s\u2423\u2409\u240d]*(?:#|;|\/\/|$)/;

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
