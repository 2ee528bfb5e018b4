/**
 * @module The format of a host's answer: records that consist of named sections of any bytes.
 *
 * ```
 * answer  = BOUNDARY record…
 * record  = section… BOUNDARY BOUNDARY
 * section = BOUNDARY NAME BOUNDARY CONTENT
 * ```
 *
 * As in MIME (RFC 2046, 5.1.1), nothing is escaped. The boundary is random, new for each query, and only ever in the shell's
 * input and output, so no content or name that a user of the host controls can forge a section.
 */

import { randomBytes } from "node:crypto";
import { lines, raw, type Script, script } from "../../host/shell/script.ts";
import { failures } from "./programs.ts";
import { AnswerError } from "./reading.ts";
import sectionsLibrary from "./sections.sh";

/** One record. A name may occur several times. Texts are decoded as UTF-8. */
export interface Sections {
  readonly names: readonly string[];
  has(name: string): boolean;
  /** Whether `c3x_programs` found it. */
  hasProgram(program: string): boolean;
  /** The content of the last section of that name. */
  bytes(name: string): Buffer | undefined;
  /** The same as text. */
  get(name: string): string | undefined;
  /** The text of each section of that name. */
  all(name: string): readonly string[];
  /** The lines of all sections of that name, empty ones included. */
  lines(name: string): readonly string[];
}

/** Its first character occurs only once, so the end of a content cannot overlap it. */
const newBoundary = (): string => `@${randomBytes(12).toString("hex")}:`;
const boundaryLength = 26;

/**
 * A query with a record for each body. A body can call those of {@link failures} and these functions; none starts a process:
 *
 * - `c3x_section NAME [TEXT]` begins a section. Its content is TEXT and all output until the next one. NAME is not empty.
 * - `c3x_show_as NAME FILE` prints a file as a section, if it is readable; `c3x_show FILE…` names each by its path. They follow
 *   links and end every line, so they are only for files of the kernel or of root that are not written back.
 * - `c3x_programs PROGRAM…` reports those that are installed.
 *
 * @param definitions runs before the first body
 */
export function askRecords(bodies: readonly Script[], definitions: Script = raw("")): Script {
  const boundary = newBoundary();
  return lines([
    script`printf %s ${boundary}
c3x_section() { printf %s%s%s%s ${boundary} "$1" ${boundary} "\${2-}"; }`,
    failures,
    raw(sectionsLibrary),
    definitions,
    ...bodies.flatMap((body) => [body, raw("c3x_section ''")]),
  ]);
}

/** A query with one record: see {@link askRecords}. */
export const askSections = (...parts: readonly Script[]): Script => askRecords([lines(parts)]);

/**
 * @returns the first `count` records, and the output after them
 * @throws AnswerError when the script ended before that
 */
export function takeRecords(
  stdout: Buffer,
  count: number,
): { readonly records: readonly Sections[]; readonly rest: Buffer } {
  const boundary = stdout.subarray(0, boundaryLength);
  const find = (from: number): number => {
    const index = stdout.indexOf(boundary, from);
    if (index < from) throw new AnswerError("could not be read: the host's response is incomplete");
    return index;
  };
  const records: Sections[] = [];
  let contents = new Map<string, Buffer[]>();
  let position = boundaryLength;
  while (records.length < count) {
    const nameStart = find(position) + boundaryLength;
    const nameEnd = find(nameStart);
    const contentStart = nameEnd + boundaryLength;
    const name = stdout.toString("utf8", nameStart, nameEnd);
    if (name === "") {
      records.push(asSections(contents));
      contents = new Map();
      position = contentStart;
    } else {
      position = find(contentStart);
      if (!contents.has(name)) contents.set(name, []);
      contents.get(name)!.push(stdout.subarray(contentStart, position));
    }
  }
  return { records, rest: stdout.subarray(position) };
}

/** The answer to {@link askRecords}. @throws AnswerError when it is incomplete */
export const parseRecords = (stdout: Buffer, count: number): readonly Sections[] =>
  takeRecords(stdout, count).records;

/** The answer to {@link askSections}. @throws AnswerError when it is incomplete */
export const parseSections = (stdout: Buffer): Sections => parseRecords(stdout, 1)[0]!;

function asSections(contents: ReadonlyMap<string, readonly Buffer[]>): Sections {
  const bytes = (name: string) => contents.get(name)?.at(-1);
  const all = (name: string) => (contents.get(name) ?? []).map((content) => content.toString("utf8"));
  return {
    names: [...contents.keys()],
    has: (name) => contents.has(name),
    hasProgram: (program) => contents.has(`program ${program}`),
    bytes,
    get: (name) => bytes(name)?.toString("utf8"),
    all,
    lines: (name) => all(name).flatMap((text) => (text === "" ? [] : text.replace(/\n$/, "").split("\n"))),
  };
}
