/** @module Stores a journal in a local file that only its owner can read. */
import { StringDecoder } from "node:string_decoder";
import { checkAccess } from "../../../platform/files/file-access-boundary.ts";
import { readChunksSync } from "../../../platform/files/read-regular.ts";
import { replaceFile } from "../../../platform/files/replace-file.ts";
import { rm } from "../../../platform/files/write.ts";
import { encodeText } from "../encode-text.ts";
import { JournalFile } from "./journal-file.ts";
import { type JournalStorage, joinLines } from "./journal-storage.ts";

/** Creates the storage. The file is created when the first line is appended. */
export function createFileJournalStorage(path: string): JournalStorage {
  let file: JournalFile | undefined;
  async function close(): Promise<void> {
    const closing = file;
    file = undefined;
    await closing?.close();
  }
  return {
    name: path,
    read: async () => readLines(path),
    append(line) {
      file ??= new JournalFile(path);
      file.append(`${line}\n`);
    },
    flush: async () => file?.durable(),
    async replace(lines) {
      await close();
      // Report a link that leaves the configuration directory, as `append` does, instead of silently replacing it.
      checkAccess(path, "write");
      if (lines.length === 0) await rm(path, { force: true });
      else await replaceFile(path, encodeText(joinLines(lines)).bytes, { mode: 0o600 });
    },
    close,
  };
}

/** Reads the complete lines in chunks, because a journal can be twice as large as its state. */
function readLines(path: string): readonly string[] | undefined {
  const decoder = new StringDecoder();
  const lines = [""];
  try {
    for (const chunk of readChunksSync(path, Buffer.allocUnsafe(2 ** 19))) {
      const [rest, ...next] = decoder.write(chunk).split("\n");
      lines[lines.length - 1] += rest!;
      for (const line of next) lines.push(line);
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
  // A final line without a newline was cut off by a crash.
  return lines.slice(0, -1);
}
