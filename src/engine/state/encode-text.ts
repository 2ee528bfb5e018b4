/**
 * @module Encodes large text as UTF-8 in chunks. Building a single string would keep several copies of it in memory.
 */
import { createHash } from "node:crypto";

/**
 * A piece of output text: either a string, or a deterministic function that generates the string on demand to save
 * memory.
 */
export type LazyTextChunk = string | (() => string);

export const resolvePart = (part: LazyTextChunk): string => (typeof part === "string" ? part : part());

/** Encodes text as one UTF-8 buffer, which can be four times as long as a string. */
export const encodeToBuffer = (parts: Iterable<LazyTextChunk>): Buffer =>
  Buffer.concat([...encodeChunks(parts)]);

export interface Utf8Chunks {
  /** The UTF-8 chunks, which can be iterated more than once. */
  readonly bytes: Iterable<Uint8Array>;
  /** The total size in bytes. */
  readonly size: number;
  /** The hash that identifies the content, in hexadecimal. */
  readonly hash: string;
}

/** The usual size of a chunk in bytes. */
const chunkBytes = 1 << 18;

/** The number of bytes that UTF-8 needs at most for one UTF-16 code unit. */
const maxBytesPerUnit = 3;

/**
 * Encodes text as UTF-8 chunks and computes its SHA-256 hash. To save memory, the encoded bytes are not kept, but are
 * generated again each time `bytes` is iterated.
 */
export function encodeText(parts: Iterable<LazyTextChunk>): Utf8Chunks {
  const taken = [...parts];
  const bytes = { [Symbol.iterator]: () => encodeChunks(taken) };
  const hash = createHash("sha256");
  let size = 0;
  for (const next of bytes) {
    hash.update(next);
    size += next.length;
  }
  return { bytes, size, hash: hash.digest("hex") };
}

function* encodeChunks(parts: Iterable<LazyTextChunk>): Generator<Uint8Array> {
  let chunk = Buffer.alloc(0);
  let length = 0;
  for (const part of parts) {
    const text = resolvePart(part);
    const needed = text.length * maxBytesPerUnit;
    if (length + needed > chunk.length) {
      if (length > 0) yield chunk.subarray(0, length);
      // The caller may keep a chunk, so its memory cannot be reused.
      chunk = Buffer.alloc(Math.max(chunkBytes, Buffer.byteLength(text)));
      length = 0;
    }
    length += chunk.write(text, length);
  }
  yield chunk.subarray(0, length);
}
