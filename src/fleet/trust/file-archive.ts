/** @module Packs and extracts the files of a bundle as a gzipped tar archive. Equal files give an equal archive. */
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { parseTar, streamTar, toTarContent } from "../../platform/files/tar.ts";
import { mkdirSync, symlinkSync, writeFileSync } from "../../platform/files/write.ts";
import { TrustError } from "./trust-error.ts";

/** The maximum total size of the files of a bundle, in bytes. Clients and workers hold a whole archive in memory. */
export const maxBundleBytes = 64 * 1024 * 1024;

export const maxBundleEntries = 50_000;

/** The maximum size of an uncompressed archive in bytes. Each entry has room for its headers, a long name and padding. */
const maxArchiveBytes = maxBundleBytes + maxBundleEntries * 2048;

export type ArchiveEntry =
  | { readonly type: "file"; readonly content: Buffer; readonly isExecutable: boolean }
  | { readonly type: "link"; readonly target: string }
  | { readonly type: "directory" };

/** The format of a bundle. Only format 2 is written, but the stored bundle of a schedule outlasts an upgrade. */
export type BundleFormat = 1 | 2;

type AddEntry = (path: string, entry: ArchiveEntry) => void;

/**
 * Returns an archive as base64 text.
 * @param entries the entries by relative path, including every parent directory
 */
export async function packArchive(entries: ReadonlyMap<string, ArchiveEntry>): Promise<string> {
  const members = [...entries]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, entry]) =>
      entry.type === "file" ? { ...entry, name, content: toTarContent(entry.content) } : { ...entry, name },
    );
  return (await promisify(gzip)(await buffer(streamTar(members)))).toString("base64");
}

/**
 * Extracts an archive into an empty directory. Nothing is written through a link, because the parent of each entry must
 * be a directory that this function has created, and no entry replaces another one.
 *
 * @throws TrustError if the archive is invalid or too large, or a file system error
 */
export async function extractArchive(
  archive: string,
  format: BundleFormat,
  directory: string,
): Promise<void> {
  const created = new Map([[".", "directory"]]);
  for (const [path, entry] of await readArchive(archive, format)) {
    if (!isPlainRelativePath(path) || created.has(path) || created.get(dirname(path)) !== "directory")
      throw invalidBundleError(`The path ${JSON.stringify(path.slice(0, 200))} is not allowed.`);
    created.set(path, entry.type);
    const destination = join(directory, path);
    if (entry.type === "directory") mkdirSync(destination, { mode: 0o700 });
    else if (entry.type === "link") symlinkSync(entry.target, destination);
    else writeFileSync(destination, entry.content, { flag: "wx", mode: entry.isExecutable ? 0o700 : 0o600 });
  }
}

async function readArchive(archive: string, format: BundleFormat) {
  const entries: Parameters<AddEntry>[] = [];
  try {
    const bytes = await promisify(gunzip)(Buffer.from(archive, "base64"), {
      maxOutputLength: maxArchiveBytes,
    });
    await (format === 1 ? readFormat1 : readTar)(bytes, (...entry) => {
      if (entries.push(entry) > maxBundleEntries) throw new RangeError("Too many entries");
    });
    return entries;
  } catch (error) {
    throw invalidBundleError(
      (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE"
        ? `Its files exceed the limit of ${maxBundleBytes / 2 ** 20} MiB.`
        : "Its archive is damaged or has too many entries.",
    );
  }
}

const readTar = (bytes: Buffer, add: AddEntry): Promise<void> =>
  parseTar(bytes, ({ path, type, linkpath = "", mode = 0 }, content) => {
    if (type === "File") add(path, { type: "file", content, isExecutable: (mode & 0o100) !== 0 });
    else if (type === "SymbolicLink") add(path, { type: "link", target: linkpath });
    else if (type === "Directory") add(path, { type: "directory" });
    else throw new TypeError("Unsupported entry");
  });

/** Reads format 1: one line with a JSON array of `[path, type, size or link target]`, and then the contents of the files. */
function readFormat1(bytes: Buffer, add: AddEntry): void {
  let offset = bytes.indexOf("\n") + 1;
  for (const [path, type, detail] of JSON.parse(bytes.toString("utf8", 0, offset))) {
    if (type === "directory" || type === "link") add(String(path), { type, target: String(detail) });
    else {
      const content = bytes.subarray(offset, offset + detail);
      if (content.length !== detail) throw new RangeError("Truncated archive");
      offset += detail;
      add(String(path), { type: "file", content, isExecutable: type === "executable" });
    }
  }
}

/** Checks that a path is relative and has no empty, `.` or `..` component. */
export const isPlainRelativePath = (path: string): boolean =>
  !path.includes("\0") && path.split("/").every((name) => !["", ".", ".."].includes(name));

/** Creates the error for a bundle that has a valid signature, but that Conn3x would not have written. */
export const invalidBundleError = (reason: string): TrustError =>
  new TrustError(
    "invalid-bundle",
    "Invalid bundle",
    `The bundle is signed by an allowed key, but cannot be used. ${reason} Start a new run with the same version of Conn3x as the worker.`,
  );
