/** @module Reads the contents of many small files in one query, for the resource types that edit existing files. */

import { hash } from "node:crypto";
import { lines, raw, type Script, script, tidy } from "../../../host/shell/script.ts";
import { type ReadResult, ResponseError } from "../fact-query.ts";
import contentsLibrary from "./file-contents.sh";
import {
  buildPathsScript,
  type DanglingLink,
  type PathFacts,
  type PathQueryResults,
  takePaths,
} from "./path-facts.ts";
import type { PathQueryKey } from "./path-query-key.ts";
import { chunkPaths, encodeSubject } from "./path-safety-scan.ts";

export type FileFactsWithContent = (PathFacts & { readonly content?: Buffer }) | DanglingLink;

/** The maximum size in bytes of a file whose content is read. Only the metadata of larger files is returned. */
export const maxContentBytes = 4 * 1024 * 1024;

/** Returns the maximum response size in bytes for a query that reads the given number of files. */
export const maxContentsResponseBytes = (files: number): number =>
  files * (maxContentBytes + maxMetadataBytes);

/** The maximum size in bytes of one file's metadata in a response. It allows for a 4,096-byte path plus quoting. */
const maxMetadataBytes = 64 * 1024;

/** Returns a script that prints the metadata and contents of files for {@link parseContents}. */
export const buildContentsScript = (subjects: readonly PathQueryKey[]): Script =>
  tidy(
    lines([
      buildPathsScript(subjects, true),
      raw(contentsLibrary),
      script`c3x_max_size=${maxContentBytes}`,
      ...chunkPaths(subjects).map((some) => script`c3x_print_contents ${some.map(encodeSubject)}`),
    ]),
  );

/**
 * Parses the file metadata and contents that {@link buildContentsScript} printed. Pass the same paths that the script
 * was built with.
 *
 * @returns one result per path, in order
 * @throws ResponseError if the output is malformed or a file changed while it was being read
 */
export function parseContents(
  stdout: Buffer,
  subjects: readonly PathQueryKey[],
): readonly ReadResult<FileFactsWithContent>[] {
  const { found, apart, rest } = takePaths(stdout, subjects, true);
  const contents = new Map<ReadResult<unknown>, Buffer>();
  let position = 0;
  for (const one of listPrintedFiles({ found, apart })) {
    const { sha256, size } = one.facts;
    const content = rest.subarray(position, position + size);
    position += size;
    // The hash was computed before the content was printed, so a match proves that the file did not change in between.
    if (hash("sha256", content) !== sha256) {
      throw new ResponseError("changed while it was being read", { failureCause: "edit-conflict" });
    }
    contents.set(one, content);
  }
  if (position !== rest.length)
    throw new ResponseError("changed while it was being read", { failureCause: "edit-conflict" });
  return found.map((one) => {
    const content = contents.get(one);
    if (one.state !== "present" || one.facts.kind === "dangling" || content === undefined) return one;
    return { ...one, facts: { ...one.facts, content } };
  });
}

type ReadableFile = { readonly state: "present"; readonly facts: PathFacts };

const isPrinted = (one: ReadResult<PathFacts | DanglingLink>): one is ReadableFile =>
  one.state === "present" &&
  one.facts.kind === "file" &&
  one.facts.sha256 !== undefined &&
  one.facts.hidden !== true &&
  one.facts.size <= maxContentBytes;

/** Returns the files whose contents were printed, in the order in which {@link buildContentsScript} prints them. */
const listPrintedFiles = ({
  found,
  apart,
}: Pick<PathQueryResults, "found" | "apart">): readonly ReadableFile[] =>
  chunkPaths(found).flatMap((some) => {
    const printed = some.filter(isPrinted);
    return [...printed.filter((one) => apart.has(one)), ...printed.filter((one) => !apart.has(one))];
  });
