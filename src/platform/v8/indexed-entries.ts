/**
 * @module Reads and writes the layout of module packs and code caches. The first line is a JSON object with the offset and
 * size of each entry, in bytes from the end of that line.
 */
import { readSync } from "node:fs";

export interface IndexedEntries {
  listNames(): readonly string[];
  get(name: string): Buffer | undefined;
}

/**
 * Parses the index, and reads each entry on demand.
 * @param descriptor a file that must stay open while entries are read
 * @throws SyntaxError if the index is damaged
 */
export function openEntries(descriptor: number): IndexedEntries {
  function read(start: number, size: number): Buffer {
    const bytes = Buffer.allocUnsafe(size);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, size, start));
  }
  function readFirstLine(limit: number): string {
    const head = read(0, limit);
    const length = head.indexOf("\n") + 1;
    return length === 0 && head.length === limit
      ? readFirstLine(2 * limit)
      : head.toString("latin1", 0, length);
  }
  const line = readFirstLine(256 * 1024);
  const index: Readonly<Record<string, readonly [number, number]>> = JSON.parse(line);
  return {
    listNames: () => Object.keys(index),
    get: (name) =>
      Object.hasOwn(index, name) ? read(line.length + index[name]![0], index[name]![1]) : undefined,
  };
}

/** Returns the bytes that {@link openEntries} reads. The names must be ASCII. */
export function formatEntries(entries: ReadonlyMap<string, Buffer>): Buffer {
  let end = 0;
  const index = [...entries].map(([name, { length }]) => {
    end += length;
    return [name, [end - length, length]];
  });
  return Buffer.concat([Buffer.from(`${JSON.stringify(Object.fromEntries(index))}\n`), ...entries.values()]);
}
