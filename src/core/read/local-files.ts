/**
 * @module Inspects the files on the controller that settings refer to. Only their size and hash are stored in plans and
 * in the state.
 */

import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { largeFileBytes } from "../../host/shell/large-file-hashes.ts";
import { checkConfiguredPath } from "../../platform/files/file-access-boundary.ts";
import { getRegularFileSize, readRegular } from "../../platform/files/read-regular.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFile, LocalFiles } from "../../resources/framework/local-file.ts";
import type { LocalEntry, LocalTree } from "../../resources/framework/local-tree.ts";
import { maxDiffBytes } from "../../resources/framework/plan-display.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { AttributeSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { hashFile } from "./hash-file.ts";
import { loadRunner } from "./query-role.ts";
import { describeSourceError, type LocalTreeScans, scanDirectory } from "./scan-local-directory.ts";

/** The local files of an object that refers to none. */
export const noLocalFiles: LocalFiles = new Map();

/**
 * Returns the size and hash of each local file that an object's settings refer to. Unknown paths are skipped.
 * @param onLargeFile called before a large file is hashed, so that the caller can start other work in the meantime
 */
export async function inspectLocalFiles(
  kind: Kind,
  object: Value,
  scans: LocalTreeScans,
  onLargeFile?: () => void,
): Promise<LocalFiles> {
  const fields = getFields(object)!;
  const names = [...listFlaggedSettings(kind, "localFile"), ...listFlaggedSettings(kind, "localInputs")];
  const files = names.flatMap((name) => {
    const [value, type] = [fields.get(name)?.data, kind.schema.attributes[name]!.localInputs];
    if (typeof value !== "string" || (type && isSkippedByCondition(fields))) return [];
    const file = type ? inspectInputs(type, value, scans) : inspectLocalFile(value, onLargeFile);
    return file.then((found) => [value, found] as const);
  });
  return files.length === 0 ? noLocalFiles : new Map(await Promise.all(files));
}

type InputType = NonNullable<AttributeSchema["localInputs"]>;

/** Returns one hash for the files of a role or an inventory. All hosts of a plan share the scan. */
async function inspectInputs(type: InputType, value: string, scans: LocalTreeScans): Promise<LocalFile> {
  const key = `${type} ${value}`;
  if (!scans.has(key)) scans.set(key, scanInputs(type, value));
  const tree = await scans.get(key)!;
  if ("problem" in tree) return { state: "unreadable", why: tree.problem };
  const sha256 = createHash("sha256")
    .update(JSON.stringify([...tree.entries]))
    .digest("hex");
  return { state: "file", size: 0, sha256 };
}

/** The files that differ between two installations of the same content. */
const volatileNames = [".git", "__pycache__", ".galaxy_install_info"];

/** Combines the inputs into one tree. Their positions replace their paths, so that it is the same in every checkout. */
async function scanInputs(type: InputType, value: string): Promise<LocalTree> {
  const paths = await (await loadRunner()).inputListers[type](value);
  if (typeof paths === "string") return { problem: paths };
  const entries = new Map<string, LocalEntry>();
  for (const [i, path] of paths.entries()) {
    const file = await inspectLocalFile(path);
    if (file.state === "file") {
      entries.set(`${i}`, { type: "file", sha256: file.sha256, executable: false });
      continue;
    }
    const tree = await scanDirectory({ path, exclude: volatileNames });
    if ("problem" in tree) return tree;
    for (const [name, entry] of tree.entries) entries.set(`${i}/${name}`, entry);
  }
  return { entries };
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
