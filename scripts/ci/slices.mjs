/** @module Divides the tests outside the fixed set into slices. The result depends only on the files in the commit. */
import { estimateSeconds } from "./durations.mjs";
import { fixedSet } from "./fixed-set.mjs";
import { isIn, outsideGate, testFiles } from "./test-files.mjs";

/** The time that the fixed set leaves for a slice in a gate of 25 minutes. */
const sliceSeconds = 180;

/** @returns {string[][]} the files of each slice. The longest remaining file always joins the shortest slice. */
export function listSlices() {
  const files = testFiles.filter((file) => !fixedSet.includes(file) && !isIn(file, outsideGate));
  const count = Math.ceil(estimateSeconds(files) / sliceSeconds);
  const slices = Array.from({ length: count }, () => ({ files: [], seconds: 0 }));
  for (const file of files.toSorted((a, b) => estimateSeconds([b]) - estimateSeconds([a]))) {
    const shortest = slices.reduce((a, b) => (b.seconds < a.seconds ? b : a));
    shortest.files.push(file);
    shortest.seconds += estimateSeconds([file]);
  }
  return slices.map((slice) => slice.files.sort());
}
