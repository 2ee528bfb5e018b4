/** @module Reads and adds entries in an external engine's plan files, which are ZIP archives. */
import type AdmZip from "adm-zip";

function openArchive(file: Buffer): AdmZip | undefined {
  // Load the library lazily, so that it does not slow down commands that do not use a plan file.
  const Archive: typeof import("adm-zip") = require("adm-zip");
  try {
    const archive = new Archive(file);
    // Reading the entry list throws if the file is truncated.
    archive.getEntries();
    return archive;
  } catch {
    return undefined;
  }
}

export const isZip = (file: Buffer): boolean => openArchive(file) !== undefined;

/**
 * The maximum uncompressed size of an entry, in bytes. It guards against zip bombs and is far larger than any entry
 * that Conn3x writes.
 */
const maxEntrySize = 256 * 2 ** 20;

/** Returns the content of a ZIP entry, or undefined if the entry is missing, damaged or too large. */
export function readZipEntry(file: Buffer, name: string): Buffer | undefined {
  try {
    const entry = openArchive(file)?.getEntry(name);
    return entry == null || entry.header.size > maxEntrySize ? undefined : entry.getData();
  } catch {
    return undefined;
  }
}

/**
 * Returns a copy of a ZIP archive with one additional entry, or undefined if the file is not an archive.
 *
 * @param name the name of the new entry, which must not exist yet
 */
export function withZipEntry(file: Buffer, name: string, content: Buffer): Buffer | undefined {
  const archive = openArchive(file);
  if (archive === undefined) return undefined;
  // A fixed timestamp, the earliest that ZIP supports, makes identical plans produce identical entries.
  archive.addFile(name, content).header.time = new Date(1980, 0, 1);
  return archive.toBuffer();
}
