/** @module Lists the files that a `git` step delivers, without fetching anything. See git-ls-tree(1). */
import {
  definiteValue,
  type FileListing,
  hasUnknown,
  lines,
  type Planned,
  raw,
  script,
} from "../../framework/index.ts";
import { toLocalPath } from "../shared/settings.ts";
import { type GitFacts, gitEnvironment } from "./facts.ts";
import { queryAsOwner } from "./remote.ts";
import type { GitSettings } from "./schema.ts";

/**
 * Returns the query that lists the files of the planned commit, from the checkout or from a repository on the host.
 * The query fails if neither has that commit. With `local_changes = "keep"`, the step gives way to other steps, so the
 * listing is empty.
 */
export function listCheckoutFiles(settings: Planned<GitSettings>, facts: GitFacts): FileListing | undefined {
  const [url, commit] = [definiteValue(settings.url), definiteValue(settings.commit)];
  if (!facts.hasGit || url === undefined || hasUnknown([settings.ref, settings.local_changes]))
    return undefined;
  if (settings.local_changes === "keep") return { script: raw(":") };
  const repository = toLocalPath(url);
  const revision = commit ?? definiteValue(settings.ref) ?? "HEAD";
  // The repository has passed the trust checks, so it may belong to root although git runs as the checkout's owner.
  const list = script`git -c 'safe.directory=*' -c core.quotePath=false ls-tree -r --name-only --full-tree ${revision}`;
  const attempts = [
    ...(facts.checkout === undefined || commit === undefined ? [] : [script`${list} && exit`]),
    ...(repository === undefined
      ? []
      : [lines([script`cd -P -- ${repository} || exit`, gitEnvironment(), list])]),
  ];
  return attempts.length === 0 ? undefined : { script: queryAsOwner(settings, facts, url, lines(attempts)) };
}
