/**
 * @module Encodes large text as UTF-8 in chunks. Building a single string would keep several copies of it in memory.
 */
import { createHash } from "node:crypto";

export const joinTextParts = (parts: Iterable<string>): string => [...parts].join("");

export interface Utf8Chunks {
  readonly bytes: readonly Uint8Array[];
  /** The total size in bytes. */
  readonly size: number;
  /** The hash that identifies the content, in hexadecimal. */
  readonly hash: string;
}

/** The number of characters to collect before a chunk is encoded. */
const chunkLength = 1 << 18;

/** Encodes text as UTF-8 chunks and computes its SHA-256 hash. */
export function encodeText(parts: Iterable<string>): Utf8Chunks {
  const bytes = [...encodeChunks(parts)];
  const hash = createHash("sha256");
  let size = 0;
  for (const chunk of bytes) {
    hash.update(chunk);
    size += chunk.length;
  }
  return { bytes, size, hash: hash.digest("hex") };
}

function* encodeChunks(parts: Iterable<string>): Generator<Uint8Array> {
  let waiting = "";
  for (const part of parts) {
    waiting += part;
    if (waiting.length < chunkLength) continue;
    yield Buffer.from(waiting);
    waiting = "";
  }
  yield Buffer.from(waiting);
}
