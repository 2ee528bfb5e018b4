/**
 * @module Configuration files of the system, in which a step owns one line or everything.
 */
import type { Occupies } from "../../../values/schema/schema.ts";
import { insertLine, joinLines, replaceLine, splitLines } from "../text/lines.ts";
import { type TextFile, textOf } from "../text/text-file.ts";
import type { WriteOptions } from "../text/write.ts";

export const systemFile = (path: string): WriteOptions => ({ path, follow: true, parents: true });

/** How a kind occupies a file, for a schema's `paths`: it owns all of it, or shares it with others. */
export const wholeFile: Occupies<never> = () => ({ what: "file", followsLinks: true, whole: {} });
export const sharedFile: Occupies<never> = () => ({ what: "file", followsLinks: true });

type LineTest = (line: string) => boolean;

/**
 * The content with exactly one line for an entry, where its first one was. Other lines keep their bytes.
 *
 * @param line undefined removes the entry
 * @param comesLater lines that a new entry must precede; by default it is appended
 */
export function withEntry(
  { content = Buffer.alloc(0) }: TextFile,
  isEntry: LineTest,
  line: string | undefined,
  comesLater: LineTest = () => false,
): Buffer {
  const all = splitLines(content);
  if (line === undefined) return joinLines(all.filter(({ text }) => !isEntry(text)));
  const first = all.findIndex(({ text }) => isEntry(text));
  if (first >= 0)
    return joinLines(replaceLine(all, first, line).filter(({ text }, i) => i === first || !isEntry(text)));
  const later = all.findIndex(({ text }) => comesLater(text));
  return joinLines(insertLine(all, later < 0 ? all.length : later, line));
}

const assignment = (name: string): RegExp => new RegExp(`^\\s*(?:export\\s+)?${name}=["']?([^"'\\s#]*)`);

/** The value, one word, of the last `NAME=value` in a file of shell variables. */
export const variableIn = (file: TextFile, name: string): string | undefined =>
  [...textOf(file).matchAll(new RegExp(assignment(name), "gm"))].at(-1)?.[1];

/** @param value one word; undefined removes the variable */
export const withVariable = (file: TextFile, name: string, value: string | undefined): Buffer =>
  withEntry(
    file,
    (line) => assignment(name).test(line),
    value === undefined ? undefined : `${name}=${value}`,
  );
