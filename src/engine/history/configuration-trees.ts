/** @module Identifies a configuration by its Git trees, which usually survive a squash or a rebase, unlike its commit. */
import { realpath } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import { listReadPaths } from "../../platform/files/file-access-boundary.ts";
import { isInside } from "../../platform/files/resolve-path.ts";
import {
  findGitRepository,
  type GitRepository,
  isObjectId,
  queryGit,
} from "../../platform/process/git-repository.ts";
import type { RecordedTree } from "./run-record.ts";

/**
 * Returns the trees in `HEAD` of a configuration, its local modules and the other files that it has read, or undefined
 * if Git cannot provide all of them.
 */
export async function readConfigurationTrees(
  configuration: Configuration,
): Promise<readonly RecordedTree[] | undefined> {
  const repository = findGitRepository(configuration.directory);
  if (repository === undefined) return undefined;
  const directories = listDirectories(configuration);
  const inputs = await listOtherInputs(repository, directories).catch(() => undefined);
  if (inputs === undefined) return undefined;
  const all = [...new Set([...directories.map((one) => relative(repository.tree, one)), ...inputs])];
  // A tree includes its subdirectories. The path of the repository's root is empty.
  const paths = all.filter(
    (path) => !all.some((other) => other !== path && (other === "" || path.startsWith(`${other}/`))),
  );
  const readTree = async (path: string) => {
    const id = await queryGit(repository, ["rev-parse", "--verify", `HEAD:${path}`]);
    const last = await queryGit(repository, ["rev-list", "--timestamp", "-1", "HEAD", "--", path || "."]);
    return { path, id, since: Number.parseInt(last, 10) || 0 };
  };
  return Promise.all(paths.map(readTree)).catch(() => undefined);
}

/** Returns the repositories inside `outer` that contain a local module. */
export const listSubmodules = (
  outer: GitRepository,
  configuration: Configuration,
): readonly GitRepository[] =>
  [...new Set(listDirectories(configuration))]
    .flatMap((directory) => findGitRepository(directory) ?? [])
    .filter(({ tree }) => tree.startsWith(`${outer.tree}/`));

const listDirectories = (configuration: Configuration): readonly string[] => [
  (configuration.original ?? configuration).directory,
  ...[...configuration.modules.values()].flatMap((call) =>
    call.configuration && call.source?.startsWith(".") ? listDirectories(call.configuration) : [],
  ),
];

/**
 * Returns the tracked paths outside the directories that the run has read, such as a shared list of users. To keep the
 * list short, each file is represented by its highest parent that contains none of the directories.
 * @throws Error if Git fails
 */
async function listOtherInputs(repository: GitRepository, directories: readonly string[]): Promise<string[]> {
  const { tree } = repository;
  const targets = await Promise.all(listReadPaths().map((path) => realpath(path).catch(() => path)));
  const widen = (target: string) => {
    const parents = relative(tree, target)
      .split(sep)
      .map((_, index, names) => names.slice(0, index + 1).join("/"));
    return parents.find((parent) => !directories.some((one) => isInside(one, join(tree, parent)))) ?? [];
  };
  const paths = targets
    .filter((path) => isInside(path, tree) && !directories.some((one) => isInside(path, one)))
    .flatMap(widen);
  if (paths.length === 0) return [];
  const tracked = await queryGit(repository, [
    "ls-tree",
    "-z",
    "--name-only",
    "HEAD",
    "--",
    ...new Set(paths),
  ]);
  return tracked.split("\0").filter((path) => path !== "");
}

/**
 * Checks whether the history of `HEAD` has each of the trees. Commits from before a tree's `since` do not count.
 * Otherwise, a revert would be found in every checkout that lacks it, because it restores an earlier tree.
 * @param trees the trees from a record, which are untrusted
 * @throws Error if Git fails
 */
export async function hasTrees(repository: GitRepository, trees: readonly RecordedTree[]): Promise<boolean> {
  for (const { path, id, since } of trees) {
    if (!isObjectId(id) || /[\n\0]|^\.\.?\//.test(path)) return false;
    const commits = await queryGit(repository, ["rev-list", `--max-age=${since}`, "HEAD"]);
    const names = commits.split("\n").flatMap((commit) => (commit === "" ? [] : `${commit}:${path}`));
    const found = await queryGit(repository, ["cat-file", "--batch-check=%(objectname)"], names);
    if (!found.split("\n").includes(id)) return false;
  }
  return trees.length > 0;
}
