/** @module Identifies a configuration by its Git trees, which usually survive a squash or a rebase, unlike its commit. */
import { relative } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import { findGitRepository, type GitRepository, isObjectId, queryGit } from "./git-repository.ts";
import type { RecordedTree } from "./run-record.ts";

/** Returns the trees of a configuration and its local modules in `HEAD`, or undefined if Git cannot provide all of them. */
export async function readConfigurationTrees(
  configuration: Configuration,
): Promise<readonly RecordedTree[] | undefined> {
  const repository = findGitRepository(configuration.directory);
  if (repository === undefined) return undefined;
  const all = [...new Set(listDirectories(configuration).map((one) => relative(repository.tree, one)))];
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

const listDirectories = (configuration: Configuration): readonly string[] => [
  (configuration.original ?? configuration).directory,
  ...[...configuration.modules.values()].flatMap((call) =>
    call.configuration && call.source?.startsWith(".") ? listDirectories(call.configuration) : [],
  ),
];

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
