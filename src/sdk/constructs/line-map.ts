/**
 * @module Maps the lines of a synthesized file to the lines of the user's program. The format is described in
 * `src/diagnostics/program-location.ts`.
 */
import type { ProgramLocation } from "../../diagnostics/program-location.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { findCallSite } from "./call-site.ts";
import { getBodyOwner } from "./synthesize.ts";

/** A line of the program, and the lines of the expression that starts there. */
interface Excerpt extends ProgramLocation {
  readonly lines: readonly string[];
}

/** Returns the text of a synthesized file, with a map from its lines to the program in the last member. */
export function printWithLineMap(content: object): string {
  const sources: Record<number, string> = {};
  const read = createFileReader();
  let line = 1;
  let previous: string | undefined;
  const locate = (value: unknown): Excerpt | undefined => {
    if (typeof value !== "object" || value === null) return undefined;
    const owner = getBodyOwner(value);
    // The levels that hold a block's type and labels belong to the first block inside them.
    if (owner === undefined) return locate(Object.values(value)[0]);
    const site = findCallSite(owner);
    return site && toExcerpt(site, read(site.file).slice(site.line - 1));
  };
  // `JSON.stringify` starts a new line for each member, and for the end of each object or array that has members.
  const visit = (value: unknown, excerpt: Excerpt | undefined): void => {
    const location = excerpt && `${excerpt.file}:${excerpt.line}`;
    if (location !== undefined && location !== previous) sources[line] = location;
    previous = location;
    const members = typeof value === "object" && value !== null ? Object.entries(value) : [];
    for (const [key, member] of members) {
      line++;
      visit(member, locate(member) ?? (excerpt && findProperty(excerpt, key)));
    }
    if (members.length > 0) line++;
  };
  visit(content, undefined);
  const comment = Object.keys(sources).length === 0 ? {} : { "//": { sources } };
  return `${JSON.stringify({ ...content, ...comment }, undefined, 2)}\n`;
}

/** Limits an excerpt to one expression, which ends before the next statement or property at the same indentation. */
function toExcerpt({ file, line }: ProgramLocation, lines: readonly string[]): Excerpt {
  const indentation = lines[0]?.search(/\S/) ?? 0;
  const end = lines.findIndex((text, i) => {
    const start = text.search(/\S/);
    return i > 0 && start >= 0 && start <= indentation && !/^\s*[)\]}]/.test(text);
  });
  return { file, line, lines: end < 0 ? lines : lines.slice(0, end) };
}

/** Narrows an excerpt to the line that sets a property. It stays unchanged unless exactly one line does so. */
function findProperty(excerpt: Excerpt, name: string): Excerpt {
  if (!/^[a-z_]\w*$/i.test(name)) return excerpt;
  const pattern = new RegExp(`(?:^|[{,])\\s*["']?${name}["']?\\s*[:,}]`);
  const [offset, another] = excerpt.lines.flatMap((text, i) => (pattern.test(text) ? [i] : []));
  if (offset === undefined || another !== undefined) return excerpt;
  return toExcerpt({ file: excerpt.file, line: excerpt.line + offset }, excerpt.lines.slice(offset));
}

/** Returns a function that reads the lines of each file once. A file that cannot be read has no lines. */
function createFileReader(): (file: string) => readonly string[] {
  const files = new Map<string, readonly string[]>();
  return (file) => {
    try {
      return files.getOrInsertComputed(file, () => readRegularSync(file).toString("utf8").split("\n"));
    } catch {
      return files.getOrInsert(file, []);
    }
  };
}
