/** @module Words the plan lines that state whether a removal keeps or loses content that was modified on the host. */
import { truncateDriftList } from "./drift-list.ts";

/** Returns a line for each modified file that a removal keeps. */
export const describeKeptFiles = (paths: readonly string[]): readonly string[] =>
  describeFiles(paths, (path) => `keeps ${path}, because it was modified on the host`);

/** Returns a line for each modified file that a removal deletes. */
export const describeLostEdits = (paths: readonly string[]): readonly string[] =>
  describeFiles(paths, (path) => `deletes ${path}, although it was modified on the host (data loss)`);

const describeFiles = (paths: readonly string[], describe: (path: string) => string): readonly string[] =>
  truncateDriftList(paths.map(describe));
