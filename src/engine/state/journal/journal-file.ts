/**
 * @module Appends to the state journal, which logs changes that are not yet saved in the state. Each append is
 * all-or-nothing, and concurrent callers share one flush to disk.
 */
import { closeSync, fdatasync, fstatSync, ftruncateSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { readChunksSync } from "../../../platform/files/read-regular.ts";
import { syncDirectory } from "../../../platform/files/replace-file.ts";
import { openSync } from "../../../platform/files/write.ts";

const syncData = promisify(fdatasync);

export class JournalFile {
  readonly #path: string;
  readonly #file: number;
  /** The length of the file in bytes, up to the end of the last complete line. */
  #length: number;
  /** Whether the file may end with a partial line that could not be truncated. */
  #torn = false;
  /** Whether the file's directory entry has been flushed to disk. */
  #named = false;
  #flushing: Promise<void> = Promise.resolve();
  /** The flush that is queued to start after the current flush. */
  #next: Promise<void> | undefined;

  /**
   * Opens the journal for appending, and creates it if necessary. A partial last line is dropped, because it would
   * corrupt the next line. Throws file system errors.
   */
  constructor(path: string) {
    this.#path = path;
    this.#file = openSync(path, "a", 0o600);
    const { size } = fstatSync(this.#file);
    this.#length = size === 0 ? 0 : measureCompleteLines(path);
    this.#torn = this.#length < size;
  }

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  /**
   * Appends newline-terminated lines. If the write fails, removes any partial data and throws the file system error.
   */
  append(lines: string): void {
    if (this.#torn) ftruncateSync(this.#file, this.#length);
    this.#torn = true;
    try {
      this.#length += writeAll(this.#file, lines);
    } catch (error) {
      ftruncateSync(this.#file, this.#length);
      this.#torn = false;
      throw error;
    }
    this.#torn = false;
  }

  /**
   * Resolves when all appended lines have been flushed to disk. Callers that arrive during a flush share the next
   * flush.
   */
  durable(): Promise<void> {
    this.#next ??= this.#flushing
      .catch(() => undefined)
      .then(() => {
        this.#next = undefined;
        this.#flushing = this.#flush();
        return this.#flushing;
      });
    return this.#next;
  }

  async #flush(): Promise<void> {
    await syncData(this.#file);
    // Sync the directory once, because a power failure could otherwise lose the new file's directory entry.
    if (!this.#named) await syncDirectory(dirname(this.#path));
    this.#named = true;
  }

  async close(): Promise<void> {
    await (this.#next ?? this.#flushing).catch(() => undefined);
    closeSync(this.#file);
  }
}

/** Returns the offset after the last newline of a file. */
function measureCompleteLines(path: string): number {
  let [offset, length] = [0, 0];
  for (const chunk of readChunksSync(path, Buffer.allocUnsafe(2 ** 19))) {
    if (chunk.includes("\n")) length = offset + chunk.lastIndexOf("\n") + 1;
    offset += chunk.length;
  }
  return length;
}

/** Writes the whole string, continuing after short writes, and returns the number of bytes written. */
function writeAll(file: number, text: string): number {
  const bytes = Buffer.from(text);
  let written = 0;
  while (written < bytes.length) written += writeSync(file, bytes, written);
  return written;
}
