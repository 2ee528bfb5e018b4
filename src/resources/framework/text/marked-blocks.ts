/**
 * @module Keeps new lines out of the blocks that `block` steps manage. Such a step would delete the lines in its next
 * apply, and the two steps would undo each other forever.
 */
import { joinLines, spliceLines, splitText, type TextLine } from "./lines.ts";
import { EditError } from "./text-file.ts";

/** The line indexes of a block's BEGIN and END markers. */
type MarkedBlock = { readonly begin: number; readonly end: number };

/** Matches the delimiters of PEM data and of LSB init script headers, which only resemble markers. */
const otherDelimiters = /^-----(?:BEGIN|END) |^### (?:BEGIN|END) INIT INFO$/;

/**
 * Finds the blocks in a file. The marker template is a setting of another step, so any two lines count as markers if
 * they contain a name and differ only in the words BEGIN and END.
 */
export function findBlocks(lines: readonly TextLine[]): readonly MarkedBlock[] {
  const open = new Map<string, number>();
  const blocks: MarkedBlock[] = [];
  for (const [index, { text }] of lines.entries()) {
    const pieces = text.trim().split(/BEGIN|END/);
    if (pieces.length === 1 || !/[\p{L}\p{N}]/u.test(pieces.join("")) || otherDelimiters.test(text.trim()))
      continue;
    const template = pieces.join("\n");
    const begin = open.get(template);
    if (begin !== undefined && lines[begin]!.text.trim() !== text.trim()) {
      blocks.push({ begin, end: index });
      open.delete(template);
    } else if (text.includes("BEGIN")) open.set(template, index);
  }
  return blocks;
}

/** Returns the outermost block that a line inserted at `index` would become part of. */
const findEnclosingBlock = (lines: readonly TextLine[], index: number): MarkedBlock | undefined =>
  findBlocks(lines).findLast(({ begin, end }) => begin < index && index <= end);

/** Returns `index` if a line inserted there is outside all blocks, and otherwise the index next to the block. */
export function moveOutsideBlocks(
  lines: readonly TextLine[],
  index: number,
  side: "before" | "after",
): number {
  const block = findEnclosingBlock(lines, index);
  if (block === undefined) return index;
  return side === "before" ? block.begin : block.end + 1;
}

/**
 * Corrects an edit that added an entry inside a block, by moving the new lines below or above the block.
 *
 * @param isEquivalent checks whether the file still has the intended meaning after the lines were moved
 * @throws EditError if the entry can only be added by changing the block
 */
export function keepOutsideBlocks(
  original: Buffer,
  edited: Buffer,
  isEquivalent: (moved: Buffer) => boolean,
): Buffer {
  if (!original.includes("BEGIN")) return edited;
  const [before, after] = [splitText(original), splitText(edited)];
  const index = before.findIndex(({ text }, i) => text !== after[i]?.text);
  const block = findEnclosingBlock(before, index);
  if (block === undefined) return edited;
  const count = after.length - before.length;
  const added = after.slice(index, index + count).map(({ text }) => text);
  const moved = [block.end + 1, block.begin]
    .map((position) => joinLines(spliceLines(before, position, 0, added)))
    .find(isEquivalent);
  if (moved !== undefined) return moved;
  throw new EditError(
    `can only hold the new entry between the BEGIN and END markers on lines ${block.begin + 1} and ${block.end + 1}, where it would be deleted when that block is next written. Add the entry to the content of the block instead`,
  );
}
