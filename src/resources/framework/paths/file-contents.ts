/** @module Reads the contents of many small files in one query, for kinds that edit files. */

import { createHash } from "node:crypto";
import { lines, raw, type Script, script, tidy } from "../../../host/shell/script.ts";
import { AnswerError, type Found } from "../reading.ts";
import contentsLibrary from "./file-contents.sh";
import { askPaths, type DanglingLink, type PathAnswers, type PathFacts, takePaths } from "./path-facts.ts";
import { slices, subjectWord } from "./path-survey.ts";
import type { PathSubject } from "./subject.ts";

export type ContentFacts = (PathFacts & { readonly content?: Buffer }) | DanglingLink;

/** The maximum size in bytes of a file whose content is read. Only the metadata of larger files is returned. */
export const largestContent = 4 * 1024 * 1024;

/** Returns the maximum response size in bytes for a query that reads the given number of files. */
export const mostOfContents = (files: number): number => files * (largestContent + mostOfFacts);

/** The maximum size in bytes of one file's metadata. A path can have 4,096 bytes, and quoting makes it longer. */
const mostOfFacts = 64 * 1024;

/** Returns a script that prints the metadata and contents of files for {@link parseContents}. */
export const askContents = (subjects: readonly PathSubject[]): Script =>
  tidy(
    lines([
      askPaths(subjects, true),
      raw(contentsLibrary),
      script`c3x_max_size=${largestContent}`,
      ...slices(subjects).map((some) => script`c3x_print_contents ${some.map(subjectWord)}`),
    ]),
  );

/**
 * Parses the output of {@link askContents} for the same subjects.
 *
 * @returns one result per path, in order
 * @throws AnswerError if the output is malformed or a file changed while it was being read
 */
export function parseContents(
  stdout: Buffer,
  subjects: readonly PathSubject[],
): readonly Found<ContentFacts>[] {
  const { found, apart, rest } = takePaths(stdout, subjects, true);
  const contents = new Map<Found<unknown>, Buffer>();
  let position = 0;
  for (const one of inOrderOfAnswer({ found, apart })) {
    const { sha256, size } = one.facts;
    const content = rest.subarray(position, position + size);
    position += size;
    // The hash was computed before the content was printed, so a match proves that the file did not change in between.
    if (createHash("sha256").update(content).digest("hex") !== sha256) {
      throw new AnswerError("changed while it was being read");
    }
    contents.set(one, content);
  }
  if (position !== rest.length) throw new AnswerError("changed while it was being read");
  return found.map((one) => {
    const content = contents.get(one);
    if (one.state !== "present" || one.facts.kind === "dangling" || content === undefined) return one;
    return { ...one, facts: { ...one.facts, content } };
  });
}

type Readable = { readonly state: "present"; readonly facts: PathFacts };

const isPrinted = (one: Found<PathFacts | DanglingLink>): one is Readable =>
  one.state === "present" &&
  one.facts.kind === "file" &&
  one.facts.sha256 !== undefined &&
  one.facts.hidden !== true &&
  one.facts.size <= largestContent;

/** Returns the files whose contents were printed, in the order in which {@link askContents} prints them. */
const inOrderOfAnswer = ({ found, apart }: Pick<PathAnswers, "found" | "apart">): readonly Readable[] =>
  slices(found).flatMap((some) => {
    const printed = some.filter(isPrinted);
    return [...printed.filter((one) => apart.has(one)), ...printed.filter((one) => !apart.has(one))];
  });
