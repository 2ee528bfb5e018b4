/** @module Recognizes a rewritten commit by its author and author date, which a rebase keeps even if the trees change. */
import { findGitRepository, type GitRepository, queryGit } from "../../platform/process/git-repository.ts";
import type { Authorship } from "./run-record.ts";

/** Returns the authorship of `HEAD` in the repository that contains `directory`, or undefined if Git cannot provide it. */
export async function readAuthorship(directory: string): Promise<Authorship | undefined> {
  const repository = findGitRepository(directory);
  return repository && (await listAuthorships(repository, "-1").catch(() => []))[0];
}

/**
 * Returns the authorship of the commits in the history of `HEAD` that an option of `git rev-list` selects.
 * @throws Error if Git fails
 */
async function listAuthorships(repository: GitRepository, limit: string): Promise<Authorship[]> {
  const output = await queryGit(repository, ["rev-list", "--format=%ct %at %ae", limit, "HEAD", "--"]);
  return [...output.matchAll(/^(\d+) (.*)$/gm)].map(([, time, author = ""]) => ({
    author,
    committed: Number(time),
  }));
}

/**
 * Checks whether the history of `HEAD` has a later version of a commit. An earlier version does not count, because it
 * lacks the changes of `git commit --amend`.
 * @throws Error if Git fails
 */
export async function hasRewrittenCommit(
  repository: GitRepository,
  { author, committed }: Authorship,
): Promise<boolean> {
  return (await listAuthorships(repository, `--max-age=${committed + 1}`)).some(
    (one) => one.author === author,
  );
}
