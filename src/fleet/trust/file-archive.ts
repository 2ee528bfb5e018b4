/**
 * @module Packs and extracts the files of a bundle. An archive is gzipped, and consists of one line with a JSON index,
 * followed by the contents of the files. It has no times or owners, so equal files give an equal archive.
 */
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { mkdirSync, symlinkSync, writeFileSync } from "../../platform/files/write.ts";
import { TrustError } from "./trust-error.ts";

/** The maximum total size of the files of a bundle, in bytes. Clients and workers hold a whole archive in memory. */
export const maxBundleBytes = 64 * 1024 * 1024;

export const maxBundleEntries = 50_000;

/** The room for the index in bytes. */
const maxIndexBytes = 16 * 1024 * 1024;

export type ArchiveEntry =
  | { readonly type: "file"; readonly content: Buffer; readonly isExecutable: boolean }
  | { readonly type: "link"; readonly target: string }
  | { readonly type: "directory" };

type IndexEntry =
  | readonly [path: string, type: "file" | "executable", size: number]
  | readonly [path: string, type: "link", target: string]
  | readonly [path: string, type: "directory"];

/**
 * Returns an archive as base64 text.
 * @param entries the entries by relative path, including every parent directory
 */
export async function packArchive(entries: ReadonlyMap<string, ArchiveEntry>): Promise<string> {
  const sorted = [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
  const index = sorted.map(([path, entry]): IndexEntry => {
    if (entry.type === "file")
      return [path, entry.isExecutable ? "executable" : "file", entry.content.length];
    return entry.type === "link" ? [path, "link", entry.target] : [path, "directory"];
  });
  const contents = sorted.flatMap(([, entry]) => (entry.type === "file" ? [entry.content] : []));
  const bytes = Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...contents]);
  return (await promisify(gzip)(bytes)).toString("base64");
}

/**
 * Extracts an archive into an empty directory. Nothing is written through a link, because the parent of each entry must
 * be a directory that this function has created, and no entry replaces another one.
 *
 * @throws TrustError if the archive is invalid or too large, or a file system error
 */
export async function extractArchive(archive: string, directory: string): Promise<void> {
  const { index, contents } = await readArchive(archive);
  const created = new Map([[".", "directory"]]);
  let offset = 0;
  for (const [path, type, sizeOrTarget] of index) {
    if (!isPlainRelativePath(path) || created.has(path) || created.get(dirname(path)) !== "directory")
      throw invalidBundleError(`The path ${JSON.stringify(path.slice(0, 200))} is not allowed.`);
    created.set(path, type);
    const destination = join(directory, path);
    if (type === "directory") mkdirSync(destination, { mode: 0o700 });
    else if (type === "link") symlinkSync(sizeOrTarget, destination);
    else {
      const content = contents.subarray(offset, offset + sizeOrTarget);
      if (content.length < sizeOrTarget) throw invalidBundleError("Its archive is truncated.");
      offset += sizeOrTarget;
      writeFileSync(destination, content, { flag: "wx", mode: type === "executable" ? 0o700 : 0o600 });
    }
  }
}

async function readArchive(archive: string): Promise<{ index: readonly IndexEntry[]; contents: Buffer }> {
  try {
    const maxOutputLength = maxBundleBytes + maxIndexBytes;
    const bytes = await promisify(gunzip)(Buffer.from(archive, "base64"), { maxOutputLength });
    const end = bytes.subarray(0, maxIndexBytes).indexOf("\n");
    const index: unknown = JSON.parse(bytes.toString("utf8", 0, Math.max(end, 0)));
    if (Array.isArray(index) && index.length <= maxBundleEntries && index.every(isIndexEntry))
      return { index, contents: bytes.subarray(end + 1) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      throw invalidBundleError(`Its files exceed the limit of ${maxBundleBytes / 2 ** 20} MiB.`);
  }
  throw invalidBundleError("Its archive is damaged or has too many entries.");
}

function isIndexEntry(entry: unknown): entry is IndexEntry {
  if (!Array.isArray(entry) || typeof entry[0] !== "string") return false;
  const [, type, sizeOrTarget] = entry;
  if (type === "link") return typeof sizeOrTarget === "string" && /^[^\0]+$/.test(sizeOrTarget);
  if (type === "file" || type === "executable")
    return Number.isSafeInteger(sizeOrTarget) && sizeOrTarget >= 0;
  return type === "directory";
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
