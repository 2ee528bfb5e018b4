import { insertLine, joinLines, replaceLine, splitLines } from "../text/lines.ts";
import { moveOutsideBlocks } from "../text/marked-blocks.ts";
import { getFileText, type TextFile } from "../text/text-file.ts";
import type { FileWriteOptions } from "../text/write.ts";

/**
 * Returns the options for writing a system file: follow trusted symbolic links and create missing parent directories.
 */
export const systemFile = (path: string): FileWriteOptions => ({ path, follow: true, parents: true });

type ConfigLineMatcher = (line: string) => boolean;

/**
 * Returns the file's content with exactly one line for an entry. The first matching line is replaced and later matches
 * are removed. All other lines are preserved byte for byte.
 *
 * @param line the new line, or undefined to remove the entry
 * @param comesLater matches the lines that a new entry must precede. By default, a new entry is appended.
 */
export function withEntry(
  { content = Buffer.alloc(0) }: TextFile,
  isEntry: ConfigLineMatcher,
  line: string | undefined,
  comesLater: ConfigLineMatcher = () => false,
): Buffer {
  const all = splitLines(content);
  if (line === undefined) return joinLines(all.filter(({ text }) => !isEntry(text)));
  const first = all.findIndex(({ text }) => isEntry(text));
  if (first >= 0)
    return joinLines(replaceLine(all, first, line).filter(({ text }, i) => i === first || !isEntry(text)));
  const later = all.findIndex(({ text }) => comesLater(text));
  return joinLines(insertLine(all, later < 0 ? all.length : moveOutsideBlocks(all, later, "before"), line));
}

const assignment = (name: string): RegExp => new RegExp(`^\\s*(?:export\\s+)?${name}=["']?([^"'\\s#]*)`);

/**
 * Returns the value of the last `NAME=value` assignment in a file of shell variables. Only the first word of the value
 * is read.
 */
export const readShellVariable = (file: TextFile, name: string): string | undefined =>
  [...getFileText(file).matchAll(new RegExp(assignment(name), "gm"))].at(-1)?.[1];

/**
 * Returns the file's content with a shell variable set to a single word, or with the variable removed if `value` is
 * undefined.
 */
export const withShellVariable = (file: TextFile, name: string, value: string | undefined): Buffer =>
  withEntry(
    file,
    (line) => assignment(name).test(line),
    value === undefined ? undefined : `${name}=${value}`,
  );
