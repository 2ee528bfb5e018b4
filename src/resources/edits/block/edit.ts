import {
  type Anchors,
  EditError,
  type FilePart,
  insertionIndex,
  joinLines,
  spliceLines,
  splitLines,
  type TextLine,
} from "../../framework/index.ts";

export const standardMarker = "# {mark} {name} (managed by Conn3x)";

/** The settings that locate a block. The default marker applies if `marker` is null. */
type BlockName = { readonly name: string; readonly marker: string | null };

export function markersOf({ marker, name }: BlockName): readonly [begin: string, end: string] {
  const line = (mark: string) =>
    (marker ?? standardMarker).replace(/\{(mark|name)\}/g, (_, field) => (field === "mark" ? mark : name));
  return [line("BEGIN"), line("END")];
}

/** Line ends are the file's, and the last one is optional. */
export const contentLines = (content: string): readonly string[] =>
  splitLines(Buffer.from(content)).map(({ text }) => text);

const asText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

export const sameContent = (a: string, b: string): boolean =>
  asText(contentLines(a)) === asText(contentLines(b));

/** Indexes of the two markers, however they were indented since. */
function locate(
  lines: readonly TextLine[],
  block: BlockName,
): readonly [begin: number, end: number] | undefined {
  const [begins = [], ends = []] = markersOf(block).map((marker) =>
    lines.flatMap(({ text }, index) => (text.trim() === marker.trim() ? [index] : [])),
  );
  if (begins.length + ends.length === 0) return undefined;
  if (begins.length === 1 && ends.length === 1 && begins[0]! < ends[0]!) return [begins[0]!, ends[0]!];
  const where = (indexes: readonly number[]) =>
    indexes.length === 0
      ? "missing"
      : `on line ${indexes
          .slice(0, 5)
          .map((index) => index + 1)
          .join(", ")}`;
  throw new EditError(
    `has unpaired markers for this block (BEGIN ${where(begins)}; END ${where(ends)}), so Conn3x cannot determine which lines belong to the block. Repair or remove the markers`,
  );
}

export const blockPart: FilePart<BlockName, { readonly content: string | null }> = {
  locatedBy: ["name", "marker"],
  holds: ["content"],
  anchoredAs: "block",
  find(file, block) {
    const lines = splitLines(file);
    const range = locate(lines, block);
    if (range === undefined) return undefined;
    const found = asText(lines.slice(range[0] + 1, range[1]).map(({ text }) => text));
    const { content } = block;
    return { content: content !== null && sameContent(content, found) ? content : found };
  },
  set(file, desired) {
    const lines = splitLines(file);
    const range = locate(lines, desired);
    const body = contentLines(desired.content ?? "");
    if (range !== undefined)
      return joinLines(spliceLines(lines, range[0] + 1, range[1] - range[0] - 1, body));
    const [begin, end] = markersOf(desired);
    return joinLines(spliceLines(lines, outsideBlocks(lines, desired), 0, [begin, ...body, end]));
  },
  unset(file, block) {
    const lines = splitLines(file);
    const [begin, end] = locate(lines, block)!;
    return joinLines(lines.toSpliced(begin, end - begin + 1));
  },
};

/** Where a new block goes. An anchor in another block stands for all of that: its step would remove what is put inside. */
function outsideBlocks(lines: readonly TextLine[], desired: BlockName & Anchors): number {
  const index = insertionIndex(lines, desired);
  const [isBegin, isEnd] = markersOf({ ...desired, name: "\0" }).map((marker) => {
    const [prefix = "", ...rest] = marker.trim().split("\0");
    return ({ text }: TextLine) => text.trim().startsWith(prefix) && text.trim().endsWith(rest.at(-1) ?? "");
  });
  const before = lines.slice(0, index);
  const begin = before.findLastIndex(isBegin!);
  if (begin <= before.findLastIndex(isEnd!)) return index;
  return typeof desired.insert_before === "string" ? begin : index + lines.slice(index).findIndex(isEnd!) + 1;
}
