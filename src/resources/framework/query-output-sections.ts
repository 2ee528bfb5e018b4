/**
 * @module Defines a response format for queries. A response is a list of records, each of which contains named sections
 * of arbitrary bytes.
 *
 * ```
 * response = BOUNDARY record…
 * record   = section… BOUNDARY BOUNDARY
 * section  = BOUNDARY NAME BOUNDARY CONTENT
 * ```
 *
 * As in MIME (RFC 2046, 5.1.1), nothing is escaped. Each query uses a new random boundary that only appears in the
 * shell's input and output, so users on the host cannot forge a section through content or names that they control.
 */

import { randomBytes } from "node:crypto";
import { lines, raw, type Script, script } from "../../host/shell/script.ts";
import { ResponseError } from "./fact-query.ts";
import { programCheckFunctions } from "./missing-programs.ts";
import sectionsLibrary from "./sections.sh";

/**
 * The parsed output of a query script for one object, split into named sections. Section names can repeat. Strings are
 * decoded as UTF-8.
 */
export interface Sections {
  readonly names: readonly string[];
  has(name: string): boolean;
  /**
   * Returns whether the query script found the program on the host. The script must have checked for it with
   * `c3x_programs`.
   */
  hasProgram(program: string): boolean;
  /** Returns the raw content of the last section with the given name. */
  bytes(name: string): Buffer | undefined;
  /** Returns the content of the last section with the given name as a string. */
  get(name: string): string | undefined;
  /** Returns the contents of all sections with the given name. */
  all(name: string): readonly string[];
  /** Returns the lines of all sections with the given name, including empty lines. */
  lines(name: string): readonly string[];
}

/**
 * Generates a random delimiter for the sections of a response. Its first character appears only once, so trailing
 * content can never be mistaken for the start of the delimiter.
 */
const newBoundary = (): string => `@${randomBytes(12).toString("hex")}:`;
const boundaryLength = 26;

/**
 * Returns a script that prints one record for each body. A body can call the functions from {@link programCheckFunctions} and the
 * following functions, none of which starts a process:
 *
 * - `c3x_section NAME [TEXT]` starts a section, which contains TEXT and all output up to the next section. NAME must
 *   not be empty.
 * - `c3x_show_as NAME FILE` prints a readable file as a section, and `c3x_show FILE…` uses each path as the section
 *   name. Both follow links and add a missing final newline, so use them only for kernel files and root-owned files
 *   that are not written back.
 * - `c3x_programs PROGRAM…` reports which of the programs are installed.
 *
 * @param definitions a script that runs before the first body
 */
export function buildRecordsScript(bodies: readonly Script[], definitions: Script = raw("")): Script {
  const boundary = newBoundary();
  return lines([
    script`printf %s ${boundary}
c3x_section() { printf %s%s%s%s ${boundary} "$1" ${boundary} "\${2-}"; }`,
    programCheckFunctions,
    raw(sectionsLibrary),
    definitions,
    ...bodies.flatMap((body) => [body, raw("c3x_section ''")]),
  ]);
}

/**
 * Combines script fragments into one query script. They run in order, and {@link parseSections} splits their output
 * into named sections.
 */
export const buildSectionsScript = (...parts: readonly Script[]): Script =>
  buildRecordsScript([lines(parts)]);

/**
 * Parses the first `count` records of a response, and returns them together with the remaining output.
 *
 * @throws ResponseError if the output contains fewer records
 */
export function takeRecords(
  stdout: Buffer,
  count: number,
): { readonly records: readonly Sections[]; readonly rest: Buffer } {
  const boundary = stdout.subarray(0, boundaryLength);
  const find = (from: number): number => {
    const index = stdout.indexOf(boundary, from);
    if (index < from) throw new ResponseError("could not be read: the host's response is incomplete");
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
      contents.getOrInsert(name, []).push(stdout.subarray(contentStart, position));
    }
  }
  return { records, rest: stdout.subarray(position) };
}

/**
 * Parses the output of {@link buildRecordsScript}.
 *
 * @throws ResponseError if the output is incomplete
 */
export const parseRecords = (stdout: Buffer, count: number): readonly Sections[] =>
  takeRecords(stdout, count).records;

/**
 * Parses the output of {@link buildSectionsScript}.
 *
 * @throws ResponseError if the output is incomplete
 */
export const parseSections = (stdout: Buffer): Sections => parseRecords(stdout, 1)[0]!;

/** A response without any section. */
export const noSections: Sections = asSections(new Map());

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
