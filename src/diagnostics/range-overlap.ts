/** @module Checks efficiently whether a source range overlaps any range in a large set. */
import type { SourceRange } from "./source.ts";

/** Creates a function that checks whether a range overlaps or is adjacent to any of `ranges`. */
export function createOverlapTest(ranges: readonly SourceRange[]): (range: SourceRange) => boolean {
  const byFile = Map.groupBy(ranges, ({ file }) => file);
  const merged = new Map([...byFile].map(([file, fileRanges]) => [file, mergeRanges(fileRanges)]));
  return ({ file, start, end }) => {
    const fileRanges = merged.get(file) ?? [];
    let [low, high] = [0, fileRanges.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (fileRanges[middle]!.end < start) low = middle + 1;
      else high = middle;
    }
    return low < fileRanges.length && fileRanges[low]!.start <= end;
  };
}

/** Sorts ranges and merges those that overlap. */
function mergeRanges(ranges: readonly SourceRange[]): readonly SourceRange[] {
  const found: SourceRange[] = [];
  for (const range of [...ranges].sort((a, b) => a.start - b.start)) {
    const last = found.at(-1);
    if (last === undefined || last.end < range.start) found.push(range);
    else found[found.length - 1] = { ...last, end: Math.max(last.end, range.end) };
  }
  return found;
}
