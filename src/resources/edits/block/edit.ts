import {
  type Diagnostic,
  EditError,
  type FilePart,
  type InsertPositionSettings,
  insertionIndex,
  joinLines,
  spliceLines,
  splitLines,
  splitText,
  type TextLine,
  tryEdit,
} from "../../framework/index.ts";
import { checkMatchBlocks, editsSshdConfig, warnOfUnnamedMatchBlock } from "../sshd-match-blocks.ts";

export const defaultMarker = "# {mark} {name} (managed by Conn3x)";

/**
 * The settings that define the BEGIN and END marker lines around a managed block of text. The default marker template
 * is used if `marker` is null.
 */
type BlockMarkerSettings = { readonly name: string; readonly marker: string | null };

/** Returns the begin and end marker lines of a block. */
export function formatMarkers({ marker, name }: BlockMarkerSettings): readonly [begin: string, end: string] {
  const line = (mark: string) =>
    (marker ?? defaultMarker).replace(/\{(mark|name)\}/g, (_, field) => (field === "mark" ? mark : name));
  return [line("BEGIN"), line("END")];
}

/** Splits the content of a block into lines without their line endings. A trailing newline is optional. */
export const splitContentLines = (content: string): readonly string[] =>
  splitLines(Buffer.from(content)).map(({ text }) => text);

const joinWithNewlines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

/** Checks whether two block contents are equal, ignoring the style of line endings and a trailing newline. */
export const isSameContent = (a: string, b: string): boolean =>
  joinWithNewlines(splitContentLines(a)) === joinWithNewlines(splitContentLines(b));

function listIndexes(lines: readonly TextLine[], trimmed: string): readonly number[] {
  const indexes: number[] = [];
  for (const [index, { text }] of lines.entries()) if (text.trim() === trimmed) indexes.push(index);
  return indexes;
}

/**
 * Returns the line indexes of a block's markers, ignoring their indentation, or undefined if the file has neither
 * marker.
 *
 * @throws EditError if the markers do not form exactly one pair
 */
function findMarkers(
  lines: readonly TextLine[],
  block: BlockMarkerSettings,
): readonly [begin: number, end: number] | undefined {
  const [begins = [], ends = []] = formatMarkers(block).map((marker) => listIndexes(lines, marker.trim()));
  if (begins.length + ends.length === 0) return undefined;
  if (begins.length === 1 && ends.length === 1 && begins[0]! < ends[0]!) return [begins[0]!, ends[0]!];
  const describeLines = (indexes: readonly number[]) =>
    indexes.length === 0
      ? "missing"
      : `on line ${indexes
          .slice(0, 5)
          .map((index) => index + 1)
          .join(", ")}`;
  throw new EditError(
    `has unpaired markers for this block (BEGIN ${describeLines(begins)}; END ${describeLines(ends)}), so Conn3x cannot determine which lines belong to the block. Repair or remove the markers`,
  );
}

/** Warns if sshd's configuration has the block inside a `Match` block that the step does not name. */
export function warnIfInMatchBlock(
  block: BlockMarkerSettings & InsertPositionSettings & { readonly path: string },
  file: Buffer,
): readonly Diagnostic[] {
  if (!editsSshdConfig(block)) return [];
  const lines = splitText(file);
  const range = tryEdit(() => findMarkers(lines, block));
  if (range === undefined || range instanceof EditError) return [];
  const texts = lines.map(({ text }) => text);
  return warnOfUnnamedMatchBlock(texts, [range[0] + 1, range[1]], block, "content");
}

/** The functions that find, write and remove a block of lines between BEGIN and END markers in a text file. */
export const blockPart: FilePart<
  BlockMarkerSettings & { readonly path: string },
  { readonly content: string | null }
> = {
  locatedBy: ["name", "marker"],
  holds: ["content"],
  anchoredAs: "block",
  find(file, block) {
    const lines = splitText(file);
    const range = findMarkers(lines, block);
    if (range === undefined) return undefined;
    const found = joinWithNewlines(lines.slice(range[0] + 1, range[1]).map(({ text }) => text));
    const { content } = block;
    return { content: content !== null && isSameContent(content, found) ? content : found };
  },
  set(file, desired) {
    const lines = splitText(file);
    const range = findMarkers(lines, desired);
    const body = splitContentLines(desired.content ?? "");
    const [begin, end] = formatMarkers(desired);
    const start = range === undefined ? insertionIndex(lines, desired) : range[0] + 1;
    const stop = range?.[1] ?? start;
    if (editsSshdConfig(desired)) {
      const texts = lines.map(({ text }) => text);
      const insertion = {
        above: texts.slice(0, start),
        written: body,
        below: texts.slice(stop),
        replaced: texts.slice(start, stop),
      };
      const error = checkMatchBlocks(insertion, desired);
      if (error !== undefined) throw error;
    }
    const written = range === undefined ? [begin, ...body, end] : body;
    return joinLines(spliceLines(lines, start, stop - start, written));
  },
  unset(file, block) {
    const lines = splitText(file);
    const [begin, end] = findMarkers(lines, block)!;
    return joinLines(lines.toSpliced(begin, end - begin + 1));
  },
};
