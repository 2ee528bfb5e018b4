/** @module Stores a journal in a local file that only its owner can read. */
import { checkAccess } from "../../../platform/files/file-access-boundary.ts";
import { replaceFile } from "../../../platform/files/replace-file.ts";
import { rm } from "../../../platform/files/write.ts";
import { readTextIfExists } from "../state-file-text.ts";
import { JournalFile } from "./journal-file.ts";
import { type JournalStorage, joinLines, splitLines } from "./journal-storage.ts";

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
    async read() {
      const text = await readTextIfExists(path);
      return text === undefined ? undefined : splitLines(text);
    },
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
      else await replaceFile(path, joinLines(lines), { mode: 0o600 });
    },
    close,
  };
}
