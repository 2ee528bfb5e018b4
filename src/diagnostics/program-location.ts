/**
 * @module Maps the lines of a generated JSON file to the program that generated them. `conn3x/constructs` stores the
 * map in the file's top-level comment, as in `"//": { "sources": { "12": "main.ts:8" } }`. Each entry applies from its
 * line until the next entry.
 */
import type { SourceFile, SourceRange } from "./source.ts";

/** A line in the source code of a program. */
export interface ProgramLocation {
  readonly file: string;
  readonly line: number;
}

type LineMap = readonly (readonly [firstLine: number, location: ProgramLocation])[];

const lineMaps = new WeakMap<SourceFile, LineMap>();

/** Returns the line of the program that generated a range, or undefined if its file has no map. */
export function findProgramLocation({ file, start }: SourceRange): ProgramLocation | undefined {
  if (!file.isJson) return undefined;
  const lineMap = lineMaps.getOrInsertComputed(file, () => parseLineMap(file.text));
  const line = file.lineOf(start);
  return lineMap.findLast(([firstLine]) => firstLine <= line)?.[1];
}

function parseLineMap(text: string): LineMap {
  try {
    return Object.entries(JSON.parse(text)["//"]?.sources ?? {}).flatMap(([firstLine, location]) => {
      const [, file, line] = /^(\P{Cc}+):(\d+)$/u.exec(String(location)) ?? [];
      return file === undefined ? [] : [[Number(firstLine), { file, line: Number(line) }] as const];
    });
  } catch {
    return [];
  }
}
