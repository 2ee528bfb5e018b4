/** @module Stores a history in a local directory, with one file named `KEY.PART.json` for each part of a record. */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { replaceFile, temporaryNamePattern } from "../../platform/files/replace-file.ts";
import { rm, writeFile } from "../../platform/files/write.ts";
import { type HistoryStore, recordParts } from "./history-store.ts";

const filePattern = `([^.]+)\\.(?:${recordParts.join("|")})\\.json`;
const recordName = new RegExp(`^${filePattern}$`);
const temporaryName = temporaryNamePattern(filePattern);

/**
 * Creates a store in a directory, which is created by the first write.
 * @param statePath the local state next to the directory, if any. The records get the same permissions.
 */
export function createDirectoryStore(directory: string, statePath?: string): HistoryStore {
  const listFiles = (): Promise<readonly string[]> =>
    readdir(directory).catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return [];
      throw error;
    });
  // A run that was killed during a write leaves a temporary file, which expires with the record.
  const findKey = (file: string) => (recordName.exec(file) ?? temporaryName.exec(file))?.[1];
  return {
    name: directory,
    list: async () => [...new Set((await listFiles()).flatMap((file) => findKey(file) ?? []))],
    async read(key, part) {
      // A filter reads thousands of small files, and an asynchronous read waits for the thread pool several times.
      const path = join(directory, `${key}.${part}.json`);
      return existsSync(path) ? readRegularSync(path).toString("utf8") : undefined;
    },
    async write(key, part, text) {
      if (!existsSync(directory)) {
        makeDirectory(directory);
        // Without this file, the first run would add untracked files to the repository.
        await writeFile(join(directory, ".gitignore"), "*\n");
      }
      const permissions = statePath === undefined ? {} : { like: statePath, newFileMode: 0o600 };
      await replaceFile(join(directory, `${key}.${part}.json`), text, permissions);
    },
    async remove(keys) {
      const removed = new Set<string | undefined>(keys);
      for (const file of await listFiles())
        if (removed.has(findKey(file))) await rm(join(directory, file), { force: true });
    },
    close: async () => undefined,
  };
}
