/**
 * @module A growable buffer that copies incoming chunks. A host may send one byte at a time, and keeping each chunk
 * would retain the whole packet that it arrived in.
 */

export interface ByteBuffer {
  add(piece: Buffer): void;
  size(): number;
  /** Returns the buffered bytes without clearing the buffer. */
  peek(): Buffer;
  /** Returns the buffered bytes and clears the buffer. */
  take(): Buffer;
}

/** The size of the first allocation in bytes. */
const initialCapacity = 256;

export function createByteBuffer(): ByteBuffer {
  let buffer: Buffer = Buffer.alloc(0);
  let length = 0;
  const peek = (): Buffer => buffer.subarray(0, length);
  return {
    add(piece) {
      if (length + piece.length > buffer.length) {
        const larger = Buffer.allocUnsafe(
          Math.max(initialCapacity, 2 * buffer.length, length + piece.length),
        );
        buffer.copy(larger, 0, 0, length);
        buffer = larger;
      }
      piece.copy(buffer, length);
      length += piece.length;
    },
    size: () => length,
    peek,
    take() {
      const all = peek();
      buffer = Buffer.alloc(0);
      length = 0;
      return all;
    },
  };
}
