/**
 * @module Scans source directories on the controller. The same directory is often deployed to many hosts, so a plan scans
 * it only once. The upload detects a file that has changed since then.
 */
import { hash } from "node:crypto";
import { type Dirent, lstatSync, readdirSync, readlinkSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import type { Certificate } from "../../platform/certificates.ts";
import { checkConfiguredPath } from "../../platform/files/file-access-boundary.ts";
import { readSmallFileSync } from "../../platform/files/read-regular.ts";
import { listFlaggedSettings, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { hasUnknown, knownStrings } from "../../resources/framework/known-setting-values.ts";
import {
  createExcludeMatcher,
  type LocalEntry,
  type LocalTree,
  type LocalTreeRequest,
} from "../../resources/framework/local-tree.ts";
import { isPrivateMode } from "../../resources/framework/plan-display.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { containsPrivateKey } from "../../values/secrets/private-keys.ts";
import type { Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { findCertificate } from "./find-certificate.ts";
import { hashFile } from "./hash-file.ts";

/** The scans of one plan, keyed by the directory and its exclusions. */
export type LocalTreeScans = Map<string, Promise<LocalTree>>;

/**
 * Recursively lists a resource's source directory on the controller, unless it is already in `scans`. Returns undefined
 * if the resource type does not use one or the relevant settings are not known yet.
 */
export function readLocalTree(
  kind: Kind,
  config: Value,
  scans: LocalTreeScans,
): Promise<LocalTree> | undefined {
  const [setting] = listFlaggedSettings(kind, "localDirectory");
  if (setting === undefined || isSkippedByCondition(getFields(config)!)) return undefined;
  const settings = withDefaults(kind, plainObject(config));
  const path = settings[setting];
  const exclude = settings[kind.settings[setting]!.localDirectory!.exclude];
  // An imported object has an empty source.
  if (typeof path !== "string" || path === "" || hasUnknown(exclude)) return undefined;
  const request = { path, exclude: knownStrings(exclude) };
  const key = JSON.stringify(request);
  return scans.getOrInsertComputed(key, () => scanDirectory(request));
}

/**
 * The number of entries after which a scan lets the event loop serve the connections. A scan uses synchronous calls,
 * because an asynchronous call costs several times as much as the work on a small file. A login consists of about fifty
 * events, each of which waits for a turn.
 */
const entriesPerTurn = 8;

/** The size in bytes from which a file is hashed in chunks, and its hash is kept for later scans and for the upload. */
const minChunkedBytes = 32 * 1024;

/** Lists and hashes the entries of a directory. */
export async function scanDirectory({ path: root, exclude }: LocalTreeRequest): Promise<LocalTree> {
  const isExcluded = createExcludeMatcher(exclude);
  const entries = new Map<string, LocalEntry>();
  const certificates = new Map<string, Certificate>();
  const buffer = Buffer.allocUnsafeSlow(minChunkedBytes);
  const visit = async (prefix: string): Promise<void> => {
    const directory = join(root, prefix);
    const parent = join(directory, "./");
    checkConfiguredPath(directory, "read");
    const children = readdirSync(directory, { withFileTypes: true }).sort((a, b) =>
      a.name < b.name ? -1 : 1,
    );
    for (const child of children) {
      const name = prefix + child.name;
      if (isExcluded(name)) continue;
      const entry = await readEntry(parent + child.name, child, buffer, (content) => {
        const certificate = findCertificate(content);
        if (certificate !== undefined) certificates.set(name, certificate);
      });
      entries.set(name, entry);
      if (entries.size % entriesPerTurn === 0) await setImmediate();
      if (entry.type === "directory") await visit(`${name}/`);
    }
  };
  try {
    await visit("");
    return { entries, ...(certificates.size > 0 && { certificates }) };
  } catch (error) {
    return {
      problem: `Could not read ${(error as NodeJS.ErrnoException).path ?? root} on the controller: ${describeSourceError(root, error)}`,
    };
  }
}

/**
 * Reads one entry without following a symbolic link. The type in the listing is only a hint, because the entry may have
 * been replaced since, and a name that is not valid UTF-8 can decode to the name of another entry.
 * @param onContent receives the content of a small file
 */
async function readEntry(
  path: string,
  listed: Dirent,
  buffer: Buffer,
  onContent: (content: Buffer) => void,
): Promise<LocalEntry> {
  const found = listed.isFile() ? listed : lstatSync(path);
  if (found.isDirectory()) return { type: "directory" };
  if (found.isSymbolicLink()) return { type: "link", target: readlinkSync(path) };
  if (!found.isFile()) return { type: "other" };
  const { stats, content } = readSmallFileSync(path, buffer);
  if (!stats.isFile()) return { type: "other" };
  if (content !== undefined) onContent(content);
  const sha256 = content === undefined ? await hashFile(path, stats) : hash("sha256", content);
  const isSecretKey = content !== undefined && isPrivateMode(stats.mode) && containsPrivateKey(content);
  return {
    type: "file",
    sha256,
    executable: (stats.mode & 0o100) !== 0,
    ...(isSecretKey && { isSecretKey }),
  };
}

/** Describes why a source could not be read, without a final period. */
export const describeSourceError = (path: string, error: unknown): string =>
  (error as NodeJS.ErrnoException).code === "ENOENT" && !isAbsolute(path)
    ? `${systemErrorText(error)}. In a module, start a computed path with \${path.module}`
    : systemErrorText(error);
