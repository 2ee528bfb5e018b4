/**
 * @module The bytes of small files: one question about many, for kinds that edit what is in them.
 */

import { createHash } from "node:crypto";
import { lines, raw, type Script, script, tidy } from "../../../host/shell/script.ts";
import { AnswerError, type Found } from "../reading.ts";
import contentsLibrary from "./file-contents.sh";
import { askPaths, type DanglingLink, type PathAnswers, type PathFacts, takePaths } from "./path-facts.ts";
import { slices, subjectWord } from "./path-survey.ts";
import type { PathSubject } from "./subject.ts";

export type ContentFacts = (PathFacts & { readonly content?: Buffer }) | DanglingLink;

/** Bytes; larger files are reported without their content. */
export const largestContent = 4 * 1024 * 1024;

/** Bytes of the answer about that many files, at most. */
export const mostOfContents = (files: number): number => files * (largestContent + mostOfFacts);

/** Most bytes that are reported of one file besides its content: its path is up to 4,096 long, more where it is quoted. */
const mostOfFacts = 64 * 1024;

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
 * @param stdout what {@link askContents} printed for the same paths
 * @returns one for each path, in their order
 * @throws AnswerError when it printed something else, or a file changed while it was read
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
    // The hash was made before the content was printed: where they agree, nothing changed in between.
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

/** Those whose contents were printed, as {@link askContents} goes through them. */
const inOrderOfAnswer = ({ found, apart }: Pick<PathAnswers, "found" | "apart">): readonly Readable[] =>
  slices(found).flatMap((some) => {
    const printed = some.filter(isPrinted);
    return [...printed.filter((one) => apart.has(one)), ...printed.filter((one) => !apart.has(one))];
  });
