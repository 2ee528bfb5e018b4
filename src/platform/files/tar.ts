/**
 * @module Writes a tar archive as a stream. It uses the GNU format, which GNU tar, BusyBox and bsdtar all read, because
 * that format stores names of any length as plain bytes. Source: "Basic Tar Format" in the GNU tar manual.
 */

export interface TarContent {
  /** The size in bytes. */
  readonly size: number;
  /** Returns exactly `size` bytes. Each chunk only has to stay valid until the next one is requested. */
  readonly read: () => Iterable<Buffer>;
}

/** A member of an archive. Members have no owner or time, and only the user who unpacks them has access. */
export type TarMember = { readonly name: string } & (
  | { readonly type: "file"; readonly content: TarContent }
  | { readonly type: "directory" }
  | { readonly type: "link"; readonly target: string }
);

const blockBytes = 512;
const chunkBytes = 256 * 1024;
const maxNameBytes = 100;
const zeros = Buffer.alloc(2 * blockBytes);

const padding = (size: number): number => -size & (blockBytes - 1);
const withHeader = (size: number): number => blockBytes + size + padding(size);

/** Returns the size in bytes of the archive that {@link streamTar} writes. */
export function measureTar(members: readonly TarMember[]): number {
  const measureName = (name: string) => (isLong(name) ? withHeader(Buffer.byteLength(name) + 1) : 0);
  let size = zeros.length;
  for (const member of members) {
    size += measureName(member.name) + withHeader(member.type === "file" ? member.content.size : 0);
    if (member.type === "link") size += measureName(member.target);
  }
  return size;
}

/** Returns the archive in chunks of at most 256 KiB. Contents are read only as the chunks are consumed. */
export async function* streamTar(members: readonly TarMember[]): AsyncGenerator<Buffer> {
  let [chunk, used] = [Buffer.allocUnsafe(chunkBytes), 0];
  for (const piece of listPieces(members))
    for (let copied = 0; copied < piece.length; ) {
      const length = piece.copy(chunk, used, copied);
      copied += length;
      used += length;
      if (used < chunkBytes) continue;
      yield chunk;
      [chunk, used] = [Buffer.allocUnsafe(chunkBytes), 0];
    }
  if (used > 0) yield chunk.subarray(0, used);
}

function* listPieces(members: readonly TarMember[]): Generator<Buffer> {
  for (const member of members) {
    if (member.type === "link") yield* encodeLongName("K", member.target);
    yield* encodeLongName("L", member.name);
    if (member.type === "link") yield encodeHeader("2", member.name, 0, member.target);
    else if (member.type === "directory") yield encodeHeader("5", member.name, 0);
    else {
      yield encodeHeader("0", member.name, member.content.size);
      yield* member.content.read();
      yield zeros.subarray(0, padding(member.content.size));
    }
  }
  yield zeros;
}

const isLong = (name: string): boolean => Buffer.byteLength(name) >= maxNameBytes;

/** Returns the member that holds the next member's name (`L`) or link target (`K`), if the header is too short for it. */
function encodeLongName(typeFlag: "K" | "L", name: string): readonly Buffer[] {
  if (!isLong(name)) return [];
  const bytes = Buffer.from(`${name}\0`);
  return [
    encodeHeader(typeFlag, "././@LongLink", bytes.length),
    bytes,
    zeros.subarray(0, padding(bytes.length)),
  ];
}

function encodeHeader(typeFlag: string, name: string, size: number, target = ""): Buffer {
  const header = Buffer.allocUnsafe(blockBytes).fill(0);
  header.write(name, 0, maxNameBytes);
  // The fields are the mode, UID, GID, size, time, a blank checksum and the type.
  const octalSize = size.toString(8).padStart(11, "0").slice(-11);
  const fields = [typeFlag === "5" ? "0000700" : "0000600", "0000000", "0000000", octalSize, "00000000000"];
  header.write(`${fields.join("\0")}\0        ${typeFlag}`, 100, "latin1");
  // A size of 8 GiB or more is stored as a binary number, which a leading 0x80 marks.
  if (size >= 2 ** 33) header.fill(0, 124, 136).fill(0x80, 124, 125).writeBigUInt64BE(BigInt(size), 128);
  header.write(target, 157, maxNameBytes);
  header.write("ustar  ", 257, "latin1");
  let checksum = 0;
  for (let i = 0; i < blockBytes; i++) checksum += header[i]!;
  header.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148, "latin1");
  return header;
}
