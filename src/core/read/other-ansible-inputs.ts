/** @module Hashes the Git-ignored paths and the environment variables that a run of Ansible has read. */

import { scryptSync } from "node:crypto";
import { relative, resolve } from "node:path";
import type { AnsibleInputs } from "../../host/ansible/list-inputs.ts";
import { isInside } from "../../platform/files/resolve-path.ts";
import {
  createExcludeMatcher,
  type LocalEntry,
  type LocalTreeRequest,
} from "../../resources/framework/local-tree.ts";
import { inspectLocalFile } from "./inspect-local-file.ts";
import { scanDirectory } from "./scan-local-directory.ts";

/** Returns the entries of a directory, or a file as the only entry, or the reason why the path cannot be read. */
export async function listEntries(
  request: LocalTreeRequest,
): Promise<readonly [string, LocalEntry][] | string> {
  const file = await inspectLocalFile(request.path);
  if (file.state === "file") return [["", { type: "file", sha256: file.sha256, executable: false }]];
  const tree = await scanDirectory(request);
  return "problem" in tree ? tree.problem : [...tree.entries];
}

/** Separates the environment variables, which start with `$`, from the paths. */
export const splitOtherInputs = (names: readonly string[]): readonly (readonly string[])[] =>
  [true, false].map((isVariable) => names.filter((name) => name.startsWith("$") === isVariable));

/** Returns the variables that a run has read, and the ignored parts of the paths that it has read, relative to `root`. */
export async function selectOtherInputs(
  read: readonly string[],
  { groups }: AnsibleInputs,
  root: string,
): Promise<readonly string[]> {
  const ignored: string[] = [];
  for (const { path, exclude, listIgnored } of groups.flat()) {
    const isExcluded = createExcludeMatcher(exclude);
    for (const name of (await listIgnored?.()) ?? [])
      if (!isExcluded(name.replace(/\/$/, ""))) ignored.push(resolve(path, name));
  }
  const [variables, paths] = splitOtherInputs(read);
  const selected = paths!.flatMap((path) =>
    ignored.some((one) => isInside(path, one)) ? path : ignored.filter((one) => isInside(one, path)),
  );
  return [...variables!, ...new Set(selected.map((path) => relative(root, path)))];
}

/**
 * Returns a slow hash for each part of {@link splitOtherInputs}, because the inputs are often secrets. It is empty if none
 * of them exists, as in a new clone. A run would then replace a generated password.
 */
export function hashOtherInputs(
  names: readonly string[],
  root: string,
  salt: string,
): Promise<readonly string[]> {
  const read = async (name: string) => {
    if (name.startsWith("$")) return process.env[name.slice(1)] ?? "";
    const found = await listEntries({ path: resolve(root, name), exclude: [".git", "__pycache__"] });
    return typeof found === "string" ? null : found;
  };
  return Promise.all(
    splitOtherInputs(names).map(async (part) => {
      const contents = await Promise.all(part.map(read));
      return contents.every((one) => one === null)
        ? ""
        : scryptSync(JSON.stringify(contents), salt, 16).toString("hex");
    }),
  );
}
