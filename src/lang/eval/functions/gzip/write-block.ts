/** @module Writes a DEFLATE block in the shortest of its three formats (RFC 1951, sections 3.2.4 to 3.2.7). */
import type { BitWriter } from "./bit-writer.ts";
import type { Block, Match } from "./find-blocks.ts";
import { assignCodes, buildHuffmanCode, type HuffmanCode } from "./huffman-code.ts";

/** A symbol of one of DEFLATE's alphabets, and the extra bits that follow its code. */
interface DeflateSymbol {
  readonly symbol: number;
  readonly isDistance?: boolean;
  readonly extra?: BitField;
}

type BitField = readonly [value: number, count: number];

const endOfBlock = 256;
const codeLengthOrder = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];

/** Writes a block that is not the last one. */
export function writeBlock(writer: BitWriter, { tokens, bytes }: Block): void {
  const symbols = [...tokens, endOfBlock].flatMap<DeflateSymbol>((token) =>
    typeof token === "number" ? { symbol: token } : toMatchSymbols(token),
  );
  const fixed = encodeWithFixedCodes(symbols);
  const dynamic = encodeWithDynamicCodes(symbols);
  // Go counts one distance code in a block that has no matches, although it writes none.
  const hasMatches = symbols.some(({ isDistance }) => isDistance);
  const fixedSize = countBits(fixed) + (hasMatches ? 0 : 5);
  const dynamicSize = countBits(dynamic) + (hasMatches ? 0 : 1);
  if (bytes !== undefined && (bytes.length + 5) * 8 < Math.min(fixedSize, dynamicSize))
    writeStoredBlock(writer, bytes, { isLast: false });
  else for (const [value, count] of dynamicSize < fixedSize ? dynamic : fixed) writer.write(value, count);
}

/** Writes up to 65,535 bytes as an uncompressed block. */
export function writeStoredBlock(writer: BitWriter, bytes: Buffer, { isLast }: { isLast: boolean }): void {
  writer.write(isLast ? 1 : 0, 3);
  writer.alignToByte();
  writer.write(bytes.length, 16);
  writer.write(bytes.length ^ 0xffff, 16);
  for (const byte of bytes) writer.write(byte, 8);
}

const countBits = (fields: readonly BitField[]): number => fields.reduce((sum, [, count]) => sum + count, 0);

function toMatchSymbols({ length, distance }: Match): DeflateSymbol[] {
  return [
    length === 258 ? { symbol: 285 } : toRangeSymbol(length - 3, 2, endOfBlock + 1),
    { ...toRangeSymbol(distance - 1, 1, 0), isDistance: true },
  ];
}

/**
 * Computes a row of the tables in section 3.2.5. The symbol identifies the value's highest bit and the `precision` bits
 * after it. The remaining bits are the extra bits.
 */
function toRangeSymbol(value: number, precision: number, firstSymbol: number): DeflateSymbol {
  const count = Math.max(0, 31 - Math.clz32(value) - precision);
  return {
    symbol: firstSymbol + (count << precision) + (value >> count),
    extra: [value & ((1 << count) - 1), count],
  };
}

function encodeSymbols(symbols: readonly DeflateSymbol[], main: HuffmanCode, distances = main): BitField[] {
  return symbols.flatMap(({ symbol, isDistance, extra }) => {
    const { bits, lengths } = isDistance ? distances : main;
    const code: BitField = [bits[symbol]!, lengths[symbol]!];
    return extra === undefined ? [code] : [code, extra];
  });
}

function encodeWithFixedCodes(symbols: readonly DeflateSymbol[]): BitField[] {
  const repeat = (count: number, length: number): number[] => Array(count).fill(length);
  const literals = assignCodes([...repeat(144, 8), ...repeat(112, 9), ...repeat(24, 7), ...repeat(8, 8)]);
  return [[0b010, 3], ...encodeSymbols(symbols, literals, assignCodes(repeat(30, 5)))];
}

function encodeWithDynamicCodes(symbols: readonly DeflateSymbol[]): BitField[] {
  const buildCode = (used: readonly DeflateSymbol[], maximumLength: number): HuffmanCode =>
    buildHuffmanCode(used.length === 0 ? [0] : used.map(({ symbol }) => symbol), maximumLength);
  const literals = buildCode(
    symbols.filter(({ isDistance }) => !isDistance),
    15,
  );
  const distances = buildCode(
    symbols.filter(({ isDistance }) => isDistance),
    15,
  );
  const runs = toRunSymbols([...literals.lengths, ...distances.lengths]);
  const runCode = buildCode(runs, 7);
  const runLengths = codeLengthOrder.map((symbol) => runCode.lengths[symbol] ?? 0);
  while (runLengths.length > 4 && runLengths.at(-1) === 0) runLengths.pop();
  return [
    [0b100, 3],
    [literals.lengths.length - 257, 5],
    [distances.lengths.length - 1, 5],
    [runLengths.length - 4, 4],
    ...runLengths.map((length): BitField => [length, 3]),
    ...encodeSymbols(runs, runCode),
    ...encodeSymbols(symbols, literals, distances),
  ];
}

/** Encodes code lengths with the repetition symbols 16, 17 and 18 of section 3.2.7. */
function toRunSymbols(lengths: readonly number[]): readonly DeflateSymbol[] {
  const symbols: DeflateSymbol[] = [];
  for (let at = 0; at < lengths.length;) {
    const length = lengths[at]!;
    const longestRun = length === 0 ? 138 : lengths[at - 1] === length ? 6 : 1;
    let run = 1;
    while (run < longestRun && lengths[at + run] === length) run++;
    if (run < 3) symbols.push({ symbol: length });
    else if (length !== 0) symbols.push({ symbol: 16, extra: [run - 3, 2] });
    else symbols.push(run < 11 ? { symbol: 17, extra: [run - 3, 3] } : { symbol: 18, extra: [run - 11, 7] });
    at += run < 3 ? 1 : run;
  }
  return symbols;
}
