/**
 * @module Inspects the files on the controller that settings refer to. Only their size and hash are stored in plans and
 * in the state.
 */
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { isAbsolute } from "node:path";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { largeFileBytes } from "../../host/shell/large-file-hashes.ts";
import { checkConfiguredPath } from "../../platform/files/file-access-boundary.ts";
import { getRegularFileSize, readRegular } from "../../platform/files/read-regular.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFile, LocalFiles } from "../../resources/framework/local-file.ts";
import { maxDiffBytes } from "../../resources/framework/plan-display.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { hashFile } from "./hash-file.ts";

/** The local files of an object that refers to none. */
export const noLocalFiles: LocalFiles = new Map();

/**
 * Returns the size and hash of each local file that an object's settings refer to. Unknown paths are skipped.
 * @param onLargeFile called before a large file is hashed, so that the caller can start other work in the meantime
 */
export async function inspectLocalFiles(
  kind: Kind,
  object: Value,
  onLargeFile?: () => void,
): Promise<LocalFiles> {
  const fields = getFields(object)!;
  const paths = listFlaggedSettings(kind, "localFile")
    .map((name) => fields.get(name)?.data)
    .filter((path) => typeof path === "string");
  if (paths.length === 0) return noLocalFiles;
  return new Map(
    await Promise.all(paths.map(async (path) => [path, await inspectLocalFile(path, onLargeFile)] as const)),
  );
}

async function inspectLocalFile(path: string, onLargeFile?: () => void): Promise<LocalFile> {
  try {
    checkConfiguredPath(path, "read");
    const size = await getRegularFileSize(path);
    if (size >= largeFileBytes) onLargeFile?.();
    if (size > maxDiffBytes) return { state: "file", size, sha256: await hashFile(path) };
    const bytes = await readRegular(path);
    const sha256 = createHash("sha256").update(bytes).digest("hex");
    return { state: "file", size, sha256, ...(isUtf8(bytes) && { text: bytes.toString("utf8") }) };
  } catch (error) {
    return { state: "unreadable", why: describeSourceError(path, error) };
  }
}

/** Describes why a source could not be read, without a final period. */
export const describeSourceError = (path: string, error: unknown): string =>
  (error as NodeJS.ErrnoException).code === "ENOENT" && !isAbsolute(path)
    ? `${systemErrorText(error)}. In a module, start a computed path with \${path.module}`
    : systemErrorText(error);
