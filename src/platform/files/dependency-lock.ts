/** @module Writes `conn3x.lock.json`, which has one section for plug-in executables and one for module packages. */
import { resolve } from "node:path";
import { readRegular } from "./read-regular.ts";
import { replaceFile } from "./replace-file.ts";

export const lockFile = "conn3x.lock.json";

/**
 * Replaces one section of the lock file in a directory and keeps the other. Keys are sorted, so that the content is
 * deterministic. The caller must have validated the existing file.
 *
 * @throws a file system error
 */
export async function writeLockSection(
  directory: string,
  section: "programs" | "modules",
  entries: object,
): Promise<void> {
  const path = resolve(directory, lockFile);
  const text = await readRegular(path).then(String, (error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
    return "{}";
  });
  const content = { programs: {}, ...JSON.parse(text), format: 1, [section]: entries };
  await replaceFile(path, `${JSON.stringify(content, sortKeys, 2)}\n`);
}

const sortKeys = (_: string, json: unknown): unknown =>
  typeof json === "object" && json !== null && !Array.isArray(json)
    ? Object.fromEntries(Object.entries(json).sort(([a], [b]) => (a < b ? -1 : 1)))
    : json;
