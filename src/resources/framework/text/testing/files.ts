/** @module Builds the facts about files for the kinds' unit tests. */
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

/** Returns the facts for a regular file with the given content, or for a missing file if `content` is undefined. */
export const textFile = (content: string | undefined, file: Partial<PathFacts> = {}): TextFile =>
  content === undefined
    ? { content }
    : { content: Buffer.from(content), file: { ...regularFile, size: Buffer.byteLength(content), ...file } };
