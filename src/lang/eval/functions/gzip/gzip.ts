/**
 * @module Compresses data to exactly the same bytes as OpenTofu's `base64gzip` function.
 *
 * DEFLATE (RFC 1951) leaves many choices to the compressor, and zlib makes different choices than Go's `compress/flate`.
 * With zlib, a switch of engines would change every compressed value. This folder therefore makes the choices of Go 1.26
 * at its default level.
 */
import { crc32 } from "node:zlib";
import { BitWriter } from "./bit-writer.ts";
import { findBlocks } from "./find-blocks.ts";
import { writeBlock, writeStoredBlock } from "./write-block.ts";

/** The gzip header (RFC 1952) without a file name or time, and with an unknown operating system. */
const header = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];

/** Compresses bytes to the gzip format. */
export function gzip(input: Buffer): Buffer {
  const writer = new BitWriter();
  for (const block of findBlocks(input)) writeBlock(writer, block);
  // OpenTofu flushes the stream and then closes it. Each of these calls adds an empty block.
  writeStoredBlock(writer, Buffer.alloc(0), { isLast: false });
  writeStoredBlock(writer, Buffer.alloc(0), { isLast: true });
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(input), 0);
  trailer.writeUInt32LE(input.length >>> 0, 4);
  return Buffer.concat([Buffer.from(header), writer.toBuffer(), trailer]);
}
