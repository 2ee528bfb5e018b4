/**
 * @module Removes leftover generated files from directories that are no longer used as modules. A directory that still
 * contains `.circuit.hcl` source files is left unchanged.
 */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { readRegular } from "../../platform/files/read-regular.ts";
import { getSourceType } from "../source/configuration-files.ts";
import {
  type GeneratedFileAction,
  type GeneratedFileChanges,
  mayBeOutput,
  planOutputs,
} from "./generated-file-changes.ts";
import { overrideSources, readHeader } from "./generated-file-header.ts";
import { applyOutputPlan } from "./write-generated-files.ts";

export interface OrphanedGeneratedFiles extends GeneratedFileChanges {
  /** The path of the directory, relative to the root module. */
  readonly directory: string;
}

/**
 * Checks whether a directory, such as `.git`, `.terraform` or `node_modules`, should be skipped in the search for stale
 * generated files.
 */
const isExcludedDirectory = (name: string): boolean => name.startsWith(".") || name === "node_modules";

/**
 * Removes generated files whose `.circuit.hcl` sources no longer exist, and returns the changes for each directory.
 * @param root the directory to search recursively. Symbolic links to directories are not followed.
 * @param compiled the directories to skip because they are still in use, relative to the root
 * @param check whether to return the planned changes without removing anything
 */
export async function removeOrphanedOutputs(
  root: string,
  compiled: ReadonlySet<string>,
  check: boolean,
): Promise<readonly OrphanedGeneratedFiles[]> {
  const found: OrphanedGeneratedFiles[] = [];
  const visit = async (directory: string): Promise<void> => {
    // Skip unreadable directories, because they cannot be part of this configuration.
    const entries = await readdir(join(root, directory), { withFileTypes: true }).catch(() => []);
    const files = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
    if (!compiled.has(directory)) {
      const plan = await planOrphanRemoval(join(root, directory), files.sort());
      const done = check ? plan : await applyOutputPlan(join(root, directory), plan);
      if (done.actions.length + done.diagnostics.length > 0) found.push({ directory, ...done });
    }
    for (const entry of entries) {
      if (entry.isDirectory() && !isExcludedDirectory(entry.name)) await visit(join(directory, entry.name));
    }
  };
  await visit("");
  return found;
}

async function planOrphanRemoval(directory: string, names: readonly string[]): Promise<GeneratedFileChanges> {
  const texts = new Map<string, string>();
  for (const name of names.filter(mayBeOutput)) {
    const text = await readRegular(join(directory, name)).then(String, () => undefined);
    if (text !== undefined && readHeader(text) !== undefined) texts.set(name, text);
  }
  if (texts.size === 0 || names.some((name) => getSourceType(name) === "circuit")) return emptyPlan;
  const sources = [...texts.values()].map((text) => readHeader(text)!.source);
  const present = await Promise.all(sources.map((source) => pathExists(join(directory, source))));
  // Keep the generated files if a source file named in their headers still exists. With `-out`, the sources are in
  // another directory.
  if (present.includes(true) || sources.every((source) => source === overrideSources.plain)) return emptyPlan;
  return planOutputs(new Map(), texts);
}

const emptyPlan: GeneratedFileChanges = { actions: [] as readonly GeneratedFileAction[], diagnostics: [] };

/** Checks whether a path exists. It does not open the file, because opening a named pipe could block forever. */
const pathExists = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    () => false,
  );
