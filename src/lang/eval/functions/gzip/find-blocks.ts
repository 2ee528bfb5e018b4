/** @module Replaces repeated bytes with references to earlier bytes (LZ77), and divides the result into blocks. */

/** A reference to `length` bytes that start `distance` bytes earlier. */
export interface Match {
  readonly length: number;
  readonly distance: number;
}

/** The content of one DEFLATE block. */
export interface Block {
  /** The literal bytes and matches. */
  readonly tokens: readonly (number | Match)[];
  /** The bytes that the tokens represent, or undefined if the block must not be stored uncompressed. */
  readonly bytes: Buffer | undefined;
}

const windowSize = 32_768;
const longestMatch = 258;
const longestStoredBlock = 65_535;

// The remaining constants are the parameters of Go's default compression level. Changing one changes the output.
const shortestMatch = 4;
const tokensPerBlock = 16_384;
/** A match of the shortest length is used only up to this distance. */
const shortMatchDistance = 4096;
/** A match of this length is used without checking whether a longer one starts at the next byte. */
const immediateLength = 16;
/** A match of this length ends the search. */
const sufficientLength = 128;
const candidatesPerSearch = 128;
const hashBits = 17;
const hashMultiplier = 0x1e35a7bd;

/** Divides the input into blocks of tokens. An empty input has no blocks. */
export function* findBlocks(input: Buffer): Generator<Block> {
  const finder = new MatchFinder(input);
  let tokens: (number | Match)[] = [];
  let blockStart = 0;
  let position = 0;
  let match = finder.find(0);
  while (position < input.length) {
    const next = (match?.length ?? 0) < immediateLength ? finder.find(position + 1) : undefined;
    finder.moveWindow(position + 1);
    const chosen = match !== undefined && match.length >= (next?.length ?? 0) ? match : undefined;
    tokens.push(chosen ?? input[position]!);
    position += chosen?.length ?? 1;
    if (tokens.length === tokensPerBlock || position === input.length) {
      const canStore = blockStart >= finder.windowStart && position - blockStart <= longestStoredBlock;
      yield { tokens, bytes: canStore ? input.subarray(blockStart, position) : undefined };
      tokens = [];
      blockStart = position;
    }
    match = chosen === undefined ? next : finder.find(position);
  }
}

/** Finds matches in a hash table of all earlier positions. Positions must be queried in ascending order. */
class MatchFinder {
  /** The first position that is still available. Go buffers two windows of input, and discards one at a time. */
  windowStart = 0;
  readonly #input: Buffer;
  /** The latest position with each hash. */
  readonly #latest = new Int32Array(1 << hashBits).fill(-1);
  /** For each position in the window, the previous position with the same hash. */
  readonly #previous = new Int32Array(windowSize);
  #indexedCount = 0;

  constructor(input: Buffer) {
    this.#input = input;
  }

  /** Discards the older window if a match at the position could reach the end of the buffer and more input follows. */
  moveWindow(position: number): void {
    const end = this.windowStart + 2 * windowSize;
    if (end < this.#input.length && end - position < shortestMatch + longestMatch)
      this.windowStart += windowSize;
  }

  /** Returns the longest match at the position. Of several equally long matches, it returns the nearest. */
  find(position: number): Match | undefined {
    const input = this.#input;
    const limit = Math.min(longestMatch, input.length - position);
    if (limit < shortestMatch) return undefined;
    this.moveWindow(position);
    this.#indexThrough(position);
    const earliest = Math.max(this.windowStart, position - windowSize);
    let best: Match | undefined;
    let candidate = this.#previous[position % windowSize]!;
    for (let tries = 0; tries < candidatesPerSearch && candidate >= earliest; tries++) {
      const distance = position - candidate;
      let length = 0;
      while (length < limit && input[candidate + length] === input[position + length]) length++;
      const required = distance <= shortMatchDistance ? shortestMatch : shortestMatch + 1;
      if (length >= required && length > (best?.length ?? 0)) {
        best = { length, distance };
        if (length >= Math.min(sufficientLength, limit)) break;
      }
      // The current position has overwritten the entry of the position that is exactly one window earlier.
      if (distance === windowSize) break;
      candidate = this.#previous[candidate % windowSize]!;
    }
    return best;
  }

  #indexThrough(last: number): void {
    for (; this.#indexedCount <= last; this.#indexedCount++) {
      const position = this.#indexedCount;
      const hash = Math.imul(this.#input.readInt32BE(position), hashMultiplier) >>> (32 - hashBits);
      this.#previous[position % windowSize] = this.#latest[hash]!;
      this.#latest[hash] = position;
    }
  }
}
