/** @module Packs bits into bytes. */

/** Collects bits in the order of RFC 1951, section 3.1.1, which fills each byte from its least significant bit. */
export class BitWriter {
  readonly #bytes: number[] = [];
  #pending = 0;
  #pendingCount = 0;

  /** Appends a value as `count` bits. The count must not exceed 16. */
  write(value: number, count: number): void {
    this.#pending |= value << this.#pendingCount;
    for (this.#pendingCount += count; this.#pendingCount >= 8; this.#pendingCount -= 8) {
      this.#bytes.push(this.#pending & 0xff);
      this.#pending >>>= 8;
    }
  }

  /** Fills the current byte with zero bits. */
  alignToByte(): void {
    this.write(0, (8 - this.#pendingCount) % 8);
  }

  /** Returns all complete bytes. */
  toBuffer(): Buffer {
    return Buffer.from(this.#bytes);
  }
}
