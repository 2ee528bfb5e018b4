/**
 * @module Holds the kernel's lock on a local state file, which is the lock that OpenTofu and Terraform use.
 *
 * The lock belongs to the file's inode. With `-lock-timeout`, OpenTofu opens the state file once and then waits for the
 * lock on that inode. If Conn3x simply replaced the file, OpenTofu would later read an outdated state and write its
 * results to a deleted file. A write therefore has three steps, and the path always names a complete, locked state:
 *
 * 1. Replace the state file atomically with a locked copy that has the new content.
 * 2. Write the same content to the original inode.
 * 3. Move the original inode back to the path.
 */
import { type FileHandle, realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { replaceFile, syncDirectory, temporaryPath } from "../../platform/files/replace-file.ts";
import { link, rename, rm, writeFile } from "../../platform/files/write.ts";
import { canLockFiles, openLocked } from "../../platform/process/record-lock.ts";

/** The content of a deleted state file. It is not JSON, so a process that was waiting for that file stops. */
const deletedFileNotice = "Conn3x replaced this state file. Run the command again.\n";

/** The locks that have not been released. The garbage collector would close their files, which is a fatal error. */
const held = new Set<LockedStateFile>();

export class LockedStateFile {
  readonly #path: string;
  #file: FileHandle;
  /** Whether the file did not exist before it was locked, and has not been written since. */
  #isPlaceholder: boolean;

  private constructor(path: string, file: FileHandle, isPlaceholder: boolean) {
    this.#path = path;
    this.#file = file;
    this.#isPlaceholder = isPlaceholder;
    held.add(this);
  }

  /**
   * Locks a state file without waiting. Like OpenTofu, it creates an empty file if no state exists.
   *
   * @returns `busy` if another process holds the lock, or `unsupported` if this process cannot lock the file
   */
  static async acquire(path: string): Promise<LockedStateFile | "busy" | "unsupported"> {
    if (!canLockFiles() || (await stat(path).catch(() => undefined))?.isFile() === false)
      return "unsupported";
    for (;;) {
      const isCreated = await writeFile(path, "", { flag: "wx", mode: 0o600 }).then(
        () => true,
        () => false,
      );
      const file = await openLocked(path).catch(() => "unsupported" as const);
      if (file === "unsupported" && isCreated) await rm(path, { force: true });
      if (typeof file === "string") return file;
      if (await isAtPath(file, path)) return new LockedStateFile(path, file, isCreated);
      // The previous holder replaced or removed the file after it was opened here.
      await file.close();
    }
  }

  /** Whether the file exists only to carry the lock. */
  get isPlaceholder(): boolean {
    return this.#isPlaceholder;
  }

  /**
   * Replaces the content atomically and keeps the lock.
   *
   * @param bytes the content, which must be iterable more than once
   * @throws the file system's error, in which case the state is unchanged
   */
  async write(bytes: Iterable<Uint8Array>): Promise<void> {
    const target = await realpath(this.#path).catch(() => this.#path);
    const spare = temporaryPath(target);
    const isLinked = (await isAtPath(this.#file, target)) && (await succeeds(link(target, spare)));
    let copy: FileHandle | undefined;
    try {
      await replaceFile(this.#path, bytes, {
        newFileMode: 0o600,
        beforeRename: async (temporary) => {
          const locked = await openLocked(temporary).catch(() => "unsupported" as const);
          if (typeof locked !== "string") copy = locked;
        },
      });
      this.#isPlaceholder = false;
      // The state is saved at this point. If the original inode cannot be restored, the copy takes its place.
      const isRestored = isLinked && (await succeeds(this.#restore(bytes, spare, target)));
      if (!isRestored && copy !== undefined) [this.#file, copy] = [copy, this.#file];
    } finally {
      await succeeds(rm(spare, { force: true }));
      if (copy !== undefined) await closeFile(copy);
    }
  }

  async #restore(bytes: Iterable<Uint8Array>, spare: string, target: string): Promise<void> {
    await overwrite(this.#file, bytes);
    await this.#file.sync();
    await rename(spare, target);
    // Both inodes have the same content, so a failure to sync loses nothing.
    await succeeds(syncDirectory(dirname(target)));
  }

  /** Releases the lock, and removes the file if it is still an empty placeholder. */
  async release(): Promise<void> {
    if (this.#file.fd === -1) return;
    const isUnused =
      this.#isPlaceholder && (await isAtPath(this.#file, this.#path)) && (await this.#file.stat()).size === 0;
    if (isUnused) await succeeds(rm(this.#path));
    await closeFile(this.#file);
    held.delete(this);
  }
}

const succeeds = (operation: Promise<unknown>): Promise<boolean> =>
  operation.then(
    () => true,
    () => false,
  );

async function isAtPath(file: FileHandle, path: string): Promise<boolean> {
  const [opened, named] = await Promise.all([file.stat(), stat(path).catch(() => undefined)]);
  return opened.ino === named?.ino && opened.dev === named.dev;
}

async function overwrite(file: FileHandle, chunks: Iterable<Uint8Array>): Promise<void> {
  let position = 0;
  for (const chunk of chunks) {
    for (let offset = 0; offset < chunk.length;)
      offset += (await file.write(chunk, offset, chunk.length - offset, position + offset)).bytesWritten;
    position += chunk.length;
  }
  await file.truncate(position);
}

/** Closes a file. A deleted file is invalidated first, because OpenTofu may be waiting for its lock. */
async function closeFile(file: FileHandle): Promise<void> {
  const isDeleted = (await file.stat().catch(() => undefined))?.nlink === 0;
  if (isDeleted) await succeeds(overwrite(file, [Buffer.from(deletedFileNotice)]));
  await succeeds(file.close());
}
