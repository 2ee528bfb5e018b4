/** @module Represents source files, and positions and ranges within them. */
import { iterateCharacters } from "./grapheme-clusters.ts";

/** A position in a source file, as it is reported to users and tools. */
export interface SourcePosition {
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column number, starting at 1. As in HCL, columns are counted in grapheme clusters. */
  readonly column: number;
  /** The byte offset in the file, starting at 0. */
  readonly byte: number;
}

/**
 * The name and text of a source file. Offsets into the text are in UTF-16 code units, as in JavaScript strings.
 * {@link SourceFile.position} converts an offset to a line and column.
 */
export class SourceFile {
  #lineStarts: number[] | undefined;
  /**
   * A per-line cache for computing column numbers. It holds the offsets of UTF-16 code units that belong to the
   * previous character, such as combining accents.
   */
  readonly #characters = new Map<number, readonly number[]>();
  /** A cache, keyed by line number, of the byte offset at which the line starts. */
  readonly #bytes = new Map<number, number>();
  readonly #secretNames = new Set<string>();
  /** Whether the file contains variable values or backend settings, any of which may be secret. */
  readonly holdsValues: boolean;
  readonly name: string;
  readonly text: string;
  readonly bytesBefore: number;

  /**
   * @param name the path to show to the user, relative to the working directory if possible
   * @param text the complete text, without a byte order mark
   * @param bytesBefore the number of bytes that precede the text in the file, which is 3 if it has a byte order mark
   * @param holds `"values"` for a variable file. Files named `*.tfvars` and `*.tfvars.json` are detected automatically.
   */
  constructor(name: string, text: string, bytesBefore = 0, holds?: "values") {
    this.name = name;
    this.text = text;
    this.bytesBefore = bytesBefore;
    this.holdsValues = holds === "values" || /\.tfvars(?:\.json)?$/.test(name);
  }

  get isJson(): boolean {
    return this.name.endsWith(".json");
  }

  /** The names of additional settings whose values are masked in excerpts of this file. */
  get secretNames(): ReadonlySet<string> {
    return this.#secretNames;
  }

  /**
   * Registers setting names whose values must be masked in snippets of this file. It is called after loading, because
   * sensitive variables are not known until all modules have been read.
   */
  conceal(names: Iterable<string>): void {
    for (const name of names) this.#secretNames.add(name);
  }

  /**
   * Converts an offset to a line, column and byte offset. The first call for each line takes time linear in the file
   * size.
   */
  position(offset: number): SourcePosition {
    const line = this.lineOf(offset);
    const start = this.#starts()[line - 1]!;
    return { line, column: 1 + this.#columns(line, offset - start), byte: this.#byte(line, offset) };
  }

  /** Counts the characters of a line that start before `offset`, which is relative to the start of the line. */
  #columns(line: number, offset: number): number {
    const positions = this.#characters.getOrInsertComputed(line, () =>
      findContinuationOffsets(this.line(line)),
    );
    return offset - countBelow(positions, offset);
  }

  #byte(line: number, offset: number): number {
    const start = this.#starts()[line - 1]!;
    const before = this.#bytes.getOrInsertComputed(
      line,
      () => this.bytesBefore + Buffer.byteLength(this.text.slice(0, start)),
    );
    return before + Buffer.byteLength(this.text.slice(start, offset));
  }

  /** Returns the number of the line that contains an offset, starting at 1. */
  lineOf(offset: number): number {
    const starts = this.#starts();
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (starts[middle]! <= offset) low = middle;
      else high = middle - 1;
    }
    return low + 1;
  }

  /** Returns the text of a line without its line terminator. Line numbers start at 1. */
  line(number: number): string {
    const starts = this.#starts();
    const end = starts[number] ?? this.text.length + 1;
    return this.text.slice(starts[number - 1], end - 1).replace(/\r$/, "");
  }

  #starts(): number[] {
    if (this.#lineStarts === undefined) {
      this.#lineStarts = [0];
      for (let at = this.text.indexOf("\n"); at !== -1; at = this.text.indexOf("\n", at + 1)) {
        this.#lineStarts.push(at + 1);
      }
    }
    return this.#lineStarts;
  }
}

/**
 * Matches non-ASCII text together with the adjacent ASCII characters, which may belong to the same grapheme cluster.
 */
const nonAsciiRun = /[ -~]?[^ -~]+(?:[ -~][^ -~]+)*[ -~]?/gu;

/**
 * Returns the sorted offsets of the UTF-16 code units that belong to the previous character, such as combining accents.
 * ASCII text is skipped, because segmenting a line of several megabytes would take seconds.
 */
function findContinuationOffsets(text: string): readonly number[] {
  const found: number[] = [];
  for (const { 0: part, index } of text.matchAll(nonAsciiRun)) {
    let at = index;
    for (const { length } of iterateCharacters(part)) {
      for (let i = 1; i < length; i++) found.push(at + i);
      at += length;
    }
  }
  return found;
}

/** Counts the elements of a sorted array that are less than `limit`. */
function countBelow(numbers: readonly number[], limit: number): number {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numbers[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A range in a source file, in UTF-16 code units with an exclusive `end`. Syntax tree nodes are also ranges. */
export interface SourceRange {
  readonly file: SourceFile;
  readonly start: number;
  readonly end: number;
  /** True if this part of a variable file is known not to be secret, so error snippets may show it unmasked. */
  readonly shown?: boolean;
}
