/**
 * @module Inspects the files on the controller that settings refer to. Only their size and hash are stored in plans and
 * in the state.
 */

import { isUtf8 } from "node:buffer";
import { hash } from "node:crypto";
import type { AnsibleSources } from "../../host/shell/ansible-request.ts";
import { largeFileBytes } from "../../host/shell/large-file-hashes.ts";
import { checkConfiguredPath } from "../../platform/files/file-access-boundary.ts";
import { getRegularFileSize, readRegular } from "../../platform/files/read-regular.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { combinedInputs, type LocalFile, type LocalFiles } from "../../resources/framework/local-file.ts";
import type { LocalEntry } from "../../resources/framework/local-tree.ts";
import { maxDiffBytes } from "../../resources/framework/plan-display.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { hashFile } from "./hash-file.ts";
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
  const files = listFlaggedSettings(kind, "localFile").flatMap((name) => {
    const value = fields.get(name)?.data;
    if (typeof value !== "string") return [];
    return inspectLocalFile(value, onLargeFile).then((found) => [value, found] as const);
  });
  const inputs = inspectAnsibleInputs(kind, fields, scans);
  if (inputs !== undefined) files.push(inputs.then((found) => [combinedInputs, found]));
  return files.length === 0 ? noLocalFiles : new Map(await Promise.all(files));
}

/** Returns one hash for the files of a playbook or role, once their paths are known. */
export function inspectAnsibleInputs(
  kind: Kind,
  fields: ReadonlyMap<string, Value>,
  scans: LocalTreeScans,
): Promise<LocalFile> | undefined {
  const names = listFlaggedSettings(kind, "localInputs");
  if (names.length === 0 || isSkippedByCondition(fields)) return undefined;
  if (names.some((name) => isUnknown(fields.get(name)!))) return undefined;
  const entries = names.map((name) => [kind.schema.attributes[name]!.localInputs, fields.get(name)!.data]);
  const key = JSON.stringify(entries);
  const known = inputScans.get(scans) ?? new Map<string, Promise<InputScan>>();
  inputScans.set(scans, known);
  if (!known.has(key)) known.set(key, scanInputs(Object.fromEntries(entries)));
  // A machine that the apply creates is not in a dynamic inventory yet.
  const hostSetting = listFlaggedSettings(kind, "fromHost").find(
    (name) => kind.schema.attributes[name]!.fromHost === "name",
  );
  const host = isWhollyKnown(fields.get("ssh")!) ? fields.get(hostSetting!)?.data : undefined;
  return known.get(key)!.then((scan) => scan(typeof host === "string" ? host : undefined));
}

type InputScan = (host: string | undefined) => LocalFile;

/** The scans that all hosts of a plan or an apply share. They outlast a step, because a playbook may write into its project. */
const inputScans = new WeakMap<LocalTreeScans, Map<string, Promise<InputScan>>>();

/** Discards all scans at the start of a plan or an apply. */
export function forgetScans(scans: LocalTreeScans): void {
  scans.clear();
  inputScans.delete(scans);
}

/** Hashes the inputs together. Their positions replace their paths, so that the hash is the same in every checkout. */
async function scanInputs(sources: AnsibleSources): Promise<InputScan> {
  const inputs = await (await import("../../host/ansible/list-inputs.ts")).listAnsibleInputs(sources);
  if (typeof inputs === "string") return () => ({ state: "unreadable", why: inputs });
  const hashes: string[] = [];
  for (const group of inputs.groups) {
    const entries: [string, LocalEntry][] = [];
    for (const [i, request] of group.entries()) {
      const file = await inspectLocalFile(request.path);
      if (file.state === "file")
        entries.push([`${i}`, { type: "file", sha256: file.sha256, executable: false }]);
      const tree = file.state === "file" ? { entries: [] } : await scanDirectory(request);
      if ("problem" in tree) return () => ({ state: "unreadable", why: tree.problem });
      // Git does not track directories, so those of a project differ between checkouts.
      for (const [name, entry] of tree.entries)
        if (entry.type !== "directory" || sources.playbook === null) entries.push([`${i}/${name}`, entry]);
    }
    hashes.push(hash("sha256", JSON.stringify(entries)));
  }
  const sha256 = hash("sha256", hashes.join());
  return (host) => {
    const why = host && inputs.explainExclusion(host);
    return why ? { state: "unreadable", why } : { state: "file", size: 0, sha256 };
  };
}

async function inspectLocalFile(path: string, onLargeFile?: () => void): Promise<LocalFile> {
  try {
    checkConfiguredPath(path, "read");
    const size = await getRegularFileSize(path);
    if (size >= largeFileBytes) onLargeFile?.();
    if (size > maxDiffBytes) return { state: "file", size, sha256: await hashFile(path) };
    const bytes = await readRegular(path);
    const sha256 = hash("sha256", bytes);
    return { state: "file", size, sha256, ...(isUtf8(bytes) && { text: bytes.toString("utf8") }) };
  } catch (error) {
    return { state: "unreadable", why: describeSourceError(path, error) };
  }
}
