/**
 * @module Replaces a file atomically, so that readers see either the old or the new content, even after a power
 * failure.
 */
import { randomUUID } from "node:crypto";
import { realpath, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { checkAccess } from "./file-access-boundary.ts";
import { open, openDirectory, rename, rm, writeFile } from "./write.ts";

export interface ReplaceFileOptions {
  /** The path of a file to copy the mode and owner from. It is ignored if that file does not exist. */
  readonly like?: string;
  /** The permission bits to use, regardless of the file's previous mode. */
  readonly mode?: number;
  /** The permission bits to use if the file does not exist yet, before the umask is applied. Defaults to 0666. */
  readonly newFileMode?: number;
  /** Called with the path of the complete temporary file, before that file replaces the target. */
  readonly beforeRename?: (temporary: string) => Promise<void>;
}

/**
 * Replaces a file atomically by writing, syncing and renaming a temporary file in the same directory.
 *
 * Unless `mode` is set, an existing file keeps its mode and, if permitted, its owner. Symbolic links are followed.
 * Devices and pipes are written to directly.
 *
 * @param content the complete content, or its chunks in order
 * @throws the file system's error, in which case the file is unchanged
 */
export async function replaceFile(
  path: string,
  content: string | Uint8Array | Iterable<Uint8Array>,
  { like = path, mode, newFileMode: fresh = 0o666, beforeRename }: ReplaceFileOptions = {},
): Promise<void> {
  const parts = typeof content === "string" || content instanceof Uint8Array ? [content] : content;
  checkAccess(path, "write");
  const target = await realpath(path).catch(() => path);
  const existing = await stat(target).catch(() => undefined);
  if (existing?.isFile() === false) return writeFile(path, parts);
  const temporary = temporaryPath(target);
  const old = mode === undefined ? await stat(like).catch(() => undefined) : undefined;
  const file = await open(temporary, "wx", mode ?? (old === undefined ? fresh : 0o600));
  try {
    try {
      if (old !== undefined) {
        if (old.uid !== process.getuid?.()) await file.chown(old.uid, old.gid).catch(() => undefined);
        await file.chmod(old.mode & 0o7777);
      }
      for (const part of parts) await file.writeFile(part);
      await file.sync();
    } finally {
      await file.close();
    }
    await beforeRename?.(temporary);
    await rename(temporary, target);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncDirectory(dirname(target));
}

/** Returns a random temporary path next to a file, so that an attacker cannot create the file in advance. */
export const temporaryPath = (path: string): string =>
  join(dirname(path), `.${basename(path)}.${randomUUID()}.tmp`);

/**
 * Returns a pattern for the names of the temporary files that {@link replaceFile} leaves behind if the process is
 * killed.
 *
 * @param name a regular expression fragment that matches the name of the target file
 */
export const temporaryNamePattern = (name: string): RegExp =>
  new RegExp(`^\\.${name}\\.[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\\.tmp$`);

/** Syncs a directory, so that created, renamed and removed entries survive a power failure. */
export async function syncDirectory(path: string): Promise<void> {
  await using directory = await openDirectory(path);
  try {
    await directory.sync();
  } catch (error) {
    // Some network file systems cannot sync directories, and offer no other way to make a rename durable.
    if (!["EINVAL", "ENOTSUP", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}
