/** @module Removes a checkout, and reads the local work that would keep it on the host. */
import {
  type DeleteRequest,
  definiteValue,
  describeLostEdits,
  enterDirectory,
  type FollowUpHooks,
  isKeptDirectory,
  lines,
  type Operation,
  raw,
  removeWithContents,
  reportKept,
  script,
  splitNonEmptyLines,
  truncateDriftList,
} from "../../framework/index.ts";
import { asOwnerFunctions } from "../shared/run-as-owner.ts";
import { listEditedFiles, restoreEditedFiles } from "./delivery.ts";
import { type GitFacts, gitEnvironment, gitTrustChecks } from "./facts.ts";
import isDisposableScript from "./is-disposable.sh";
import localHistoryLibrary from "./local-history.sh";
import type { GitSettings } from "./schema.ts";
import statusLibrary from "./status.sh";

const heading = "# local work";

const listLocalWork = script`${gitEnvironment()}
${gitTrustChecks}
${raw(localHistoryLibrary)}
c3x_require_trusted_checkout . && directory=$(git rev-parse --absolute-git-dir) || exit
c3x_has_no_local_history "$directory" || echo '# history'
git -c core.fsmonitor= -c core.quotePath=false status --porcelain --ignored --untracked-files=normal --ignore-submodules=all`;

/**
 * Extends a follow-up query, so that the plan of a removal reads the untracked files and the local history instead.
 * Failures are ignored, because the removal checks again.
 */
export const withLocalWork = (
  others: FollowUpHooks<GitSettings, GitFacts>,
): FollowUpHooks<GitSettings, GitFacts> => ({
  buildProbe(request) {
    const { purpose, facts, settings } = request;
    if (purpose !== "plan_removal") return others.buildProbe(request);
    if (facts.checkout === undefined || settings.on_remove === "delete") return undefined;
    return {
      type: "slow",
      script: script`echo ${heading}
(${enterDirectory(settings.path, true)}
${asOwnerFunctions}
c3x_find_owner ${definiteValue(settings.owner) ?? ""}
! command -v timeout >/dev/null || c3x_limit='timeout -s KILL 25'
c3x_as_user ${listLocalWork.text}) | head -n 1000`,
    };
  },
  parse(request) {
    const [first, ...printed] = splitNonEmptyLines(request.response.stdout.toString("utf8"));
    if (first !== heading) return others.parse(request);
    const untracked = printed.flatMap((line) => /^(?:\?\?|!!) (.*)/.exec(line)?.[1] ?? []);
    return { ...request.facts, localWork: { untracked, hasHistory: printed.includes("# history") } };
  },
});

/** Returns the plan lines for the local work that a removal keeps or loses. */
export function describeRemoval({
  prior: { path, on_remove },
  facts: { checkout, localWork },
}: Pick<DeleteRequest<GitSettings, GitFacts>, "prior" | "facts">): readonly string[] {
  const files = checkout === undefined ? [] : listEditedFiles(checkout, undefined);
  if (on_remove === "delete") return describeLostEdits(files.map((name) => `${path}/${name}`));
  const list = (names: readonly string[]) => truncateDriftList(names).join(", ");
  if (files.length > 0) return [`keeps ${path}, because it has modified files: ${list(files)}`];
  if (localWork?.hasHistory)
    return [`keeps ${path}, because it has local commits, stashes or linked worktrees`];
  // The removal of another step may delete an untracked file first.
  return localWork?.untracked.length
    ? [`keeps ${path} if these untracked or ignored files remain: ${list(localWork.untracked)}`]
    : [];
}

/** Returns the operation that deletes a checkout. By default, it keeps a checkout that contains local work. */
export function deleteCheckout({
  prior,
  facts,
  ownership,
}: DeleteRequest<GitSettings, GitFacts>): readonly Operation[] {
  const { path } = prior;
  if (facts.checkout === undefined) return [];
  const isDisposable = lines([
    gitEnvironment(),
    gitTrustChecks,
    restoreEditedFiles(facts.checkout),
    raw(localHistoryLibrary),
    raw(statusLibrary),
    raw(isDisposableScript),
  ]);
  const ifDisposable = script`(${enterDirectory(path, true)}
${asOwnerFunctions}
c3x_find_owner ${prior.owner ?? ""}
c3x_as_user ${isDisposable.text} >/dev/null) || { ${reportKept}; exit; }
${removeWithContents(path, isKeptDirectory(ownership, path))}`;
  const remove = prior.on_remove === "delete" ? removeWithContents(path) : ifDisposable;
  return [
    {
      do: "script",
      script: remove,
      purpose: `remove the checkout ${path}`,
      dedicatedChannel: true,
      work: `git ${path}`,
    },
  ];
}
