/** @module Prints output that may be too large for memory or for one string. */
import type { Terminal } from "./terminal.ts";

/** The number of characters that are collected for one write. */
const minWriteLength = 64 * 1024;

/**
 * Writes the pieces no faster than the reader takes them, and stops when the reader is gone.
 * @param pieces each ends with a line or between two JSON tokens, because each write is escaped separately
 */
export async function writePieces(
  terminal: Pick<Terminal, "out" | "json" | "drained" | "lost">,
  method: "out" | "json",
  pieces: Iterable<string> | AsyncIterable<string>,
): Promise<void> {
  let pending = "";
  for await (const piece of pieces) {
    pending += piece;
    if (pending.length < minWriteLength) continue;
    terminal[method](pending);
    pending = "";
    await terminal.drained();
    if (terminal.lost.aborted) return;
  }
  if (pending !== "") terminal[method](pending);
}
