/**
 * @module Reads and edits one option in the `Host` blocks of an ssh_config(5) file.
 */

import { findBlocks, moveOutsideBlocks, type TextLine } from "../../framework/index.ts";
import { parseOption, startsBlock } from "../shared/openssh/config-line.ts";
import { insertLines } from "../shared/openssh/ssh-file.ts";

interface SshConfigHostBlock {
  /**
   * The patterns on the block's `Host` line. The value is an empty string for the global options at the top of the
   * file, and undefined for a `Match` block.
   */
  readonly host: string | undefined;
  readonly lines: TextLine[];
}

function splitBlocks(lines: readonly TextLine[]): readonly SshConfigHostBlock[] {
  const blocks: SshConfigHostBlock[] = [{ host: "", lines: [] }];
  for (const line of lines) {
    const option = parseOption(line.text);
    if (startsBlock(option)) {
      const patterns = option!.value.split("#", 1)[0]!.trim().replace(/\s+/g, " ");
      blocks.push({ host: option!.keyword === "host" ? patterns : undefined, lines: [] });
    }
    blocks.at(-1)!.lines.push(line);
  }
  return blocks;
}

const setsOption = ({ text }: TextLine, name: string): boolean =>
  parseOption(text)?.keyword === name.toLowerCase();

const flattenBlocks = (blocks: readonly SshConfigHostBlock[]): readonly TextLine[] =>
  blocks.flatMap(({ lines }) => lines);

/** Returns the values of an option in all blocks whose `Host` patterns are exactly `host`. */
export const findOptionValues = (lines: readonly TextLine[], host: string, name: string): readonly string[] =>
  flattenBlocks(splitBlocks(lines).filter((block) => block.host === host))
    .filter((line) => setsOption(line, name))
    .map(({ text }) => parseOption(text)!.value);

/** Returns the lines above the first one that sets an option in a block whose `Host` patterns are exactly `host`. */
export function listLinesBefore(lines: readonly TextLine[], host: string, name: string): readonly TextLine[] {
  const own = flattenBlocks(splitBlocks(lines).filter((block) => block.host === host)).find((line) =>
    setsOption(line, name),
  );
  return own === undefined ? [] : lines.slice(0, lines.indexOf(own));
}

/**
 * Returns the file's lines, edited so that the option has exactly the given values. An empty list removes the option.
 */
export function setOption(
  lines: readonly TextLine[],
  host: string,
  name: string,
  values: readonly string[],
): readonly TextLine[] {
  if (findOptionValues(lines, host, name).join("\n") === values.join("\n")) return lines;
  const blocks = splitBlocks(lines);
  const first = blocks.find((block) => block.host === host);
  if (first === undefined)
    return insertLines(
      lines,
      [`Host ${host}`, ...values.map((value) => `    ${name} ${value}`)],
      findNewBlockIndex(lines, blocks, host),
    );
  if (findOptionValues(lines, host, name).length === 0) {
    const { index, indent } = findEndOfOptions(first.lines);
    const start = flattenBlocks(blocks.slice(0, blocks.indexOf(first))).length;
    const added = values.map((value) => `${indent}${name} ${value}`);
    const body = new Set(first.lines.slice(1));
    return insertLines(
      lines,
      added,
      avoidMarkers(lines, start + index, (line) => body.has(line)),
    );
  }
  return blocks.flatMap((block) =>
    block.host === host ? editBlock(block.lines, name, block === first ? values : []) : block.lines,
  );
}

/**
 * Moves an insertion point out of the markers of a `block` step, unless that would change the `Host` block that an
 * option belongs to.
 *
 * @param canPass checks whether the new lines may be moved past an option line
 */
function avoidMarkers(
  lines: readonly TextLine[],
  index: number,
  canPass: (line: TextLine) => boolean,
): number {
  const isReachable = (target: number) =>
    lines
      .slice(Math.min(index, target), Math.max(index, target))
      .every((line) => parseOption(line.text) === undefined || canPass(line));
  return (
    (["after", "before"] as const).map((side) => moveOutsideBlocks(lines, index, side)).find(isReachable) ??
    index
  );
}

/** Returns the index after the last option of a `Host` block, and the indentation for new options. */
function findEndOfOptions(lines: readonly TextLine[]) {
  const last = lines.findLastIndex(({ text }) => parseOption(text) !== undefined);
  return { index: last + 1, indent: last === 0 ? "    " : /^\s*/.exec(lines[last]?.text ?? "")![0] };
}

function editBlock(lines: readonly TextLine[], name: string, values: readonly string[]): readonly TextLine[] {
  const optionIndex = lines.findIndex((line) => setsOption(line, name));
  const { index, indent } = findEndOfOptions(lines);
  const others = lines.filter((line) => !setsOption(line, name));
  const edited = insertLines(
    others,
    values.map((value) => `${indent}${name} ${value}`),
    optionIndex < 0 ? index : optionIndex,
  );
  const isEmptied = optionIndex >= 0 && edited.slice(1).every(({ text }) => parseOption(text) === undefined);
  return isEmptied ? edited.slice(1) : edited;
}

/**
 * Returns the line index at which to insert a new `Host` block. Because ssh uses the first matching value, the block is
 * inserted above the first wildcard or `Match` block and any comment that precedes it.
 */
function findNewBlockIndex(
  lines: readonly TextLine[],
  blocks: readonly SshConfigHostBlock[],
  host: string,
): number {
  const general = blocks.find((block) => block.host === undefined || /[*?]/.test(block.host));
  if (host === "*" || general === undefined) return lines.length;
  let index = lines.indexOf(general.lines[0]!);
  const start = moveOutsideBlocks(lines, index, "before");
  // Options at the start of a marked block belong to the preceding `Host` line and must stay with it.
  const firstOption = lines
    .slice(start)
    .map(({ text }) => parseOption(text))
    .find(Boolean);
  if (startsBlock(firstOption)) index = start;
  const lastMarked = findBlocks(lines).findLast(({ begin }) => begin < index - 1)?.end ?? -1;
  while (index - 1 > lastMarked && lines[index - 1]!.text.startsWith("#")) index--;
  return index;
}
