/**
 * @module Writes and reads tar archives without touching the file system. Long names use the GNU extension, which GNU
 * tar, BusyBox and bsdtar all read as plain bytes. A pax header would be converted to the host's locale.
 */
import type { HeaderData } from "tar/core";

export interface TarContent {
  /** The size in bytes. */
  readonly size: number;
  /** Returns exactly `size` bytes. Each chunk only has to stay valid until the next one is requested. */
  readonly read: () => Iterable<Buffer>;
}

/** A member of an archive. Members have no owner or time, and only the user who unpacks them has access. */
export type TarMember = { readonly name: string } & (
  | { readonly type: "file"; readonly content: TarContent; readonly isExecutable?: boolean }
  | { readonly type: "directory" }
  | { readonly type: "link"; readonly target: string }
);

const blockBytes = 512;
const chunkBytes = 256 * 1024;
const maxNameBytes = 100;
const zeros = Buffer.alloc(2 * blockBytes);

const loadTar = (): typeof import("tar/core") => require("tar/core");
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
    for (let copied = 0; copied < piece.length;) {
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
  const { Header } = loadTar();
  const encodeHeader = (fields: HeaderData): Buffer => {
    const block = Buffer.allocUnsafe(blockBytes).fill(0);
    // The constructor takes longer to copy the fields than `encode` takes to write them.
    Object.assign(new Header(), { mode: 0o600, size: 0 }, fields).encode(block);
    return block;
  };
  function* encodeFile(fields: HeaderData, { size, read }: TarContent): Generator<Buffer> {
    yield encodeHeader({ ...fields, size });
    yield* read();
    yield zeros.subarray(0, padding(size));
  }
  /** Yields a long name as a member of its own, and returns the text for the next header. */
  function* encodeName(type: "NextFileHasLongPath" | "NextFileHasLongLinkpath", name: string) {
    if (!isLong(name)) return name;
    yield* encodeFile({ type, path: "././@LongLink" }, toTarContent(Buffer.from(`${name}\0`)));
    return "long-name";
  }
  for (const member of members) {
    const path = yield* encodeName("NextFileHasLongPath", member.name);
    if (member.type === "file")
      yield* encodeFile({ type: "File", path, mode: member.isExecutable ? 0o700 : 0o600 }, member.content);
    else if (member.type === "directory") yield encodeHeader({ type: "Directory", path, mode: 0o700 });
    else {
      const linkpath = yield* encodeName("NextFileHasLongLinkpath", member.target);
      yield encodeHeader({ type: "SymbolicLink", path, linkpath });
    }
  }
  yield zeros;
}

const isLong = (name: string): boolean => Buffer.byteLength(name) >= maxNameBytes;

export const toTarContent = (bytes: Buffer): TarContent => ({ size: bytes.length, read: () => [bytes] });

/** The header of a parsed member. Published type declarations cannot refer to the library's own type. */
interface TarHeader {
  readonly path: string;
  /** The library's name for the type, such as `File`, `Directory` or `SymbolicLink`. */
  readonly type: string;
  readonly linkpath?: string | undefined;
  readonly mode?: number | undefined;
}

/**
 * Calls a function for each member of an uncompressed archive.
 * @throws the function's error, or an error if the archive is damaged or has a member of an unknown type
 */
export async function parseTar(
  archive: Buffer,
  onMember: (member: TarHeader, content: Buffer) => void,
): Promise<void> {
  // The parser would decompress a second layer of gzip, to which the caller's size limit would not apply.
  if (archive[0] === 0x1f && archive[1] === 0x8b) throw new Error("The archive is compressed twice.");
  for await (const member of loadTar().entries(archive, { strict: true }))
    onMember(member, Buffer.from(await member.arrayBuffer()));
}
