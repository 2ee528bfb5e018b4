/** @module Reads the entries of a zip or gzipped tar archive in memory. The libraries never touch the file system. */
import { posix } from "node:path";
import { gunzipSync } from "node:zlib";
import { parseTar } from "../../platform/files/tar.ts";
import { DownloadError } from "./download-error.ts";
import { createSizeLimit, maxPackageSize, type PackageEntry, tooLargeError } from "./package-files.ts";

type Entries = (readonly [path: string, entry: PackageEntry])[];

/**
 * Returns the files and links of an archive. Directories, devices and pipes are left out.
 *
 * @throws DownloadError if the archive is damaged or too large
 */
export async function readArchive(archive: Buffer, format: "zip" | "tar.gz"): Promise<Entries> {
  const reading = format === "zip" ? readZip(archive) : readTar(archive);
  return reading.catch((error: unknown) => {
    if (error instanceof DownloadError) throw error;
    if (format !== "zip" && (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      throw tooLargeError();
    throw new DownloadError(
      `The response is not a valid ${format} archive. Check that the URL leads to the archive itself, and not to a login page.`,
    );
  });
}

async function readZip(archive: Buffer): Promise<Entries> {
  const Archive: typeof import("adm-zip") = require("adm-zip");
  const count = createSizeLimit();
  const entries = new Archive(archive).getEntries();
  // The library stops inflating an entry at its declared size. A stored entry has its compressed size.
  for (const { header } of entries) count(Math.max(header.size, header.compressedSize));
  return entries
    .filter(({ isDirectory }) => !isDirectory)
    .map((entry) => {
      // Unix programs store the file's mode in the upper half of the external attributes.
      const mode = entry.header.attr >>> 16;
      const content = entry.getData();
      const isLink = (mode & 0o170000) === 0o120000;
      // Windows PowerShell separates names with backslashes. Like unzip, convert them if the creator is MS-DOS (0).
      const isFromWindows = entry.header.made >>> 8 === 0;
      return [
        isFromWindows ? entry.entryName.replaceAll("\\", "/") : entry.entryName,
        isLink ? { target: String(content) } : { content, isExecutable: (mode & 0o100) !== 0 },
      ];
    });
}

async function readTar(archive: Buffer): Promise<Entries> {
  const count = createSizeLimit();
  const entries: Entries = [];
  const tar = gunzipSync(archive, { maxOutputLength: maxPackageSize });
  await parseTar(tar, ({ path, type, linkpath = "", mode = 0 }, content) => {
    count(content.length);
    if (type === "SparseFile") throw sparseFileError(path);
    if (type === "SymbolicLink") entries.push([path, { target: linkpath }]);
    else if (type === "Link") entries.push([path, { target: toRelativeTarget(path, linkpath) }]);
    else if (["File", "OldFile", "ContiguousFile"].includes(type))
      entries.push([path, { content, isExecutable: (mode & 0o100) !== 0 }]);
  });
  return entries;
}

const sparseFileError = (path: string): DownloadError =>
  new DownloadError(
    `The archive stores ${JSON.stringify(path.slice(0, 200))} as a sparse file, which is not supported. Create the archive without "--sparse".`,
  );

/** Converts the target of a hard link, which is relative to the root of the archive, to that of a symbolic link. */
const toRelativeTarget = (path: string, target: string): string =>
  posix.isAbsolute(target) ? target : `${"../".repeat(posix.normalize(path).split("/").length - 1)}${target}`;
