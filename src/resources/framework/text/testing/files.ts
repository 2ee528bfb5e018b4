/**
 * @module Files as a read finds them, for tests of kinds.
 */
import type { PathFacts } from "../../paths/path-facts.ts";
import type { TextFile } from "../text-file.ts";

export const regularFile: PathFacts = {
  kind: "file",
  link: false,
  mode: 0o644,
  uid: 0,
  gid: 0,
  size: 0,
  names: 1,
  owner: "root",
  group: "root",
};

/** @param content undefined: the file is missing */
export const textFile = (content: string | undefined, file: Partial<PathFacts> = {}): TextFile =>
  content === undefined
    ? { content }
    : { content: Buffer.from(content), file: { ...regularFile, size: Buffer.byteLength(content), ...file } };
