/** @module Builds the Huffman codes of DEFLATE blocks (RFC 1951, section 3.2.2). */

/** A prefix code. Both arrays are indexed by symbol. */
export interface HuffmanCode {
  /** The length of each code in bits, or 0 for an unused symbol. */
  readonly lengths: readonly number[];
  /** The bits of each code in reverse order, because DEFLATE writes codes from their most significant bit. */
  readonly bits: readonly number[];
}

/** A group of symbols in the package-merge algorithm. */
interface SymbolPackage {
  readonly weight: number;
  readonly symbols: readonly number[];
}

/**
 * Builds an optimal code whose lengths do not exceed `maximumLength`, using the package-merge algorithm. Ties are
 * resolved as in Go: a lower symbol counts as rarer, and a package precedes a single symbol of the same weight.
 *
 * @param symbols every occurrence of a symbol in the data to encode
 */
export function buildHuffmanCode(symbols: readonly number[], maximumLength: number): HuffmanCode {
  const counts: number[] = [];
  for (const symbol of symbols) counts[symbol] = (counts[symbol] ?? 0) + 1;
  const byWeight = (a: SymbolPackage, b: SymbolPackage): number => a.weight - b.weight;
  const leaves = counts.flatMap((weight, symbol) => ({ weight, symbols: [symbol] })).sort(byWeight);
  let packages: readonly SymbolPackage[] = leaves;
  for (let level = 1; level < Math.min(maximumLength, leaves.length - 1); level++)
    packages = [...joinPairs(packages), ...leaves].sort(byWeight);
  const lengths = Array.from(counts, () => 0);
  for (const selected of packages.slice(0, Math.max(1, 2 * leaves.length - 2)))
    for (const symbol of selected.symbols) lengths[symbol]!++;
  return assignCodes(lengths);
}

function joinPairs(packages: readonly SymbolPackage[]): readonly SymbolPackage[] {
  return Array.from({ length: packages.length >> 1 }, (_, i) => {
    const [a, b] = [packages[2 * i]!, packages[2 * i + 1]!];
    return { weight: a.weight + b.weight, symbols: [...a.symbols, ...b.symbols] };
  });
}

/** Returns the canonical code with the given lengths. */
export function assignCodes(lengths: readonly number[]): HuffmanCode {
  const bits = lengths.map(() => 0);
  const longest = Math.max(...lengths);
  for (let length = 1, code = 0; length <= longest; length++, code <<= 1) {
    for (const [symbol, symbolLength] of lengths.entries())
      if (symbolLength === length) bits[symbol] = reverseBits(code++, length);
  }
  return { lengths, bits };
}

function reverseBits(value: number, count: number): number {
  let reversed = 0;
  for (let bit = 0; bit < count; bit++) reversed = (reversed << 1) | ((value >> bit) & 1);
  return reversed;
}
