/** @module Determines the checked-out commit, its subject, and whether the working tree differs from it. */
import { findGitRepository, queryGit } from "../../platform/process/git-repository.ts";
import type { RunSummary } from "./run-record.ts";

/**
 * Returns the commit of the repository that contains `directory`, or undefined if there is none. It has only its ID if
 * Git cannot be run. This function never rejects.
 */
export async function readGitStatus(directory: string): Promise<RunSummary["git"]> {
  const repository = findGitRepository(directory);
  if (repository === undefined) return undefined;
  const { commit } = repository;
  // With `--ignore-submodules=dirty`, Git starts no process in a submodule, which has its own configuration.
  const options = ["-z", "--no-renames", "--untracked-files=normal", "--ignore-submodules=dirty"];
  return Promise.all([
    queryGit(repository, ["status", "--porcelain", ...options]),
    // The output starts with a line that names the commit.
    queryGit(repository, ["rev-list", "-1", "--format=%s", "HEAD", "--"]).catch(() => ""),
  ]).then(
    ([status, log]) => ({ commit, dirty: status.split("\0").some(isEdit), subject: log.split("\n")[1] }),
    () => ({ commit }),
  );
}

/**
 * Checks whether an entry of `git status` makes the tree dirty. Files that a run writes itself do not count. Untracked
 * files count only if they are loaded automatically, so that a saved plan or a log does not count.
 */
function isEdit(entry: string): boolean {
  if (entry === "" || /\.tfstate(?:\.|$)|(?:\.circuit|conn3x_override)\.tf(?:\.json)?$/.test(entry))
    return false;
  return !entry.startsWith("??") || /\.(?:circuit\.hcl|tf|tofu|tfvars)(?:\.json)?$/.test(entry);
}
