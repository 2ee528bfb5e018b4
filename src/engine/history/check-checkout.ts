/**
 * @module Detects a plan that would undo the work of a run whose commit the checkout lacks. For each edited step
 * and host, the latest run that changed it is compared with `HEAD`. Conn3x never fetches, so a commit that the clone
 * lacks counts as included only if the run's Git trees are in the history of `HEAD`, as after a squash merge.
 */
import { hostname } from "node:os";
import { relative } from "node:path";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatAge } from "../../diagnostics/format-age.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import {
  findGitRepository,
  type GitRepository,
  isObjectId,
  queryGit,
} from "../../platform/process/git-repository.ts";
import { getLocalUser } from "../../platform/process/local-user.ts";
import { mayStartPrograms } from "../../platform/process/start.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { displayName } from "../../values/step-name.ts";
import { classifyEffect } from "../json/change-effect.ts";
import { isStateUpkeep, type Plan, type PlannedChange } from "../plan.ts";
import { hasRewrittenCommit } from "./commit-authorship.ts";
import { hasTrees, listSubmodules } from "./configuration-trees.ts";
import { findLatestRuns, type LatestRun } from "./find-latest-runs.ts";
import { type HistoryLocation, openHistory } from "./open-history.ts";
import type { RunSummary } from "./run-record.ts";
import { withTimeout } from "./run-recording.ts";

interface CheckoutFindings {
  readonly warnings: readonly Diagnostic[];
  /** One line about a run that cannot be compared with the checkout. */
  readonly notice?: string | undefined;
  /** Whether the checkout is behind one of the runs, or lacks its commit. */
  readonly isOutdated: boolean;
}

/** The relation of the checkout to a run. `diverged` means that the clone has the run's commit on another branch. */
type Relation = "included" | "behind" | "diverged" | "uncommitted" | "shallow" | "rewritten";

const noFindings: CheckoutFindings = { warnings: [], isOutdated: false };
const maxListedSteps = 10;

/** Compares the checkout with the runs that last changed the steps that a plan edits. This function never rejects. */
export async function checkCheckout(plan: Plan, location: HistoryLocation): Promise<CheckoutFindings> {
  const isChecked = plan.mode === "normal" && plan.procedure === undefined;
  if (!isChecked || location.settings.enabled === false || !mayStartPrograms()) return noFindings;
  const repository = findGitRepository(location.project.configuration.directory);
  const edits = repository === undefined ? [] : plan.changes.filter(isEdit);
  if (repository === undefined || edits.length === 0) return noFindings;
  try {
    const store = await openHistory(location);
    const runs = await findLatestRuns(store, edits).finally(() => withTimeout(store.close()));
    const related: (LatestRun & { readonly relation: Relation })[] = [];
    const submodules = listSubmodules(repository, location.project.configuration);
    for (const one of runs) {
      const relation = await relateToRun(repository, one.run);
      const isStale = relation === "included" && (await hasStaleSubmodule(repository, submodules, one.run));
      related.push({ ...one, relation: isStale ? "behind" : relation });
    }
    const lacking = related.filter(({ relation }) => relation === "behind" || relation === "diverged");
    if (lacking.length > 0)
      return {
        warnings: [lackingChangesWarning(lacking)],
        isOutdated: lacking.some(({ relation }) => relation === "behind"),
      };
    const unsure = related.find(({ relation }) => relation !== "included");
    return { ...noFindings, notice: unsure && formatNotice(unsure.run, unsure.relation) };
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && syscall === "spawn git") return noFindings;
    return { ...noFindings, notice: "Note: Conn3x could not compare this checkout with the history." };
  }
}

/** Checks whether the configuration causes a change, as opposed to drift or another step. */
function isEdit(change: PlannedChange): boolean {
  const { reasons, drift, edits } = change.decision;
  const isReplacedForDrift = drift.length > 0 && edits.length === 0;
  const isEditReason = ({ kind, dependencies = [] }: Reason) =>
    ["identity", "cannot_update", "triggers"].includes(kind)
      ? !isReplacedForDrift && dependencies.length === 0
      : ["create", "config", "removed", "host_removed"].includes(kind);
  if (change.role === "handler" || !reasons.some(isEditReason) || isStateUpkeep(change)) return false;
  return !["none", "left_out", "checked"].includes(classifyEffect(change));
}

/** @throws Error if Git fails */
async function relateToRun(repository: GitRepository, run: RunSummary): Promise<Relation> {
  const { commit = "", dirty } = run.git ?? {};
  // Anyone who can write the history controls this string, so only an object ID may reach Git.
  if (!isObjectId(commit) || isOwnRun(run)) return "included";
  // Changes that were made on top of the checked-out commit cannot be part of it.
  if (commit === repository.commit) return dirty ? "uncommitted" : "included";
  const isAncestor = async (one: string, other: string) =>
    (await queryGit(repository, ["rev-list", "-1", one, `^${other}`, "--"])) === "";
  const isKnown =
    (await queryGit(repository, ["cat-file", "--batch-check=%(objecttype)"], [commit])) === "commit";
  if (isKnown && (await isAncestor(commit, "HEAD"))) return "included";
  if (dirty !== false) return "uncommitted";
  if (await hasTrees(repository, run.trees ?? [])) return "included";
  if (repository.shallow !== "") return "shallow";
  if (isKnown) return (await isAncestor("HEAD", commit)) ? "behind" : "diverged";
  // No pull would bring the original. The copy is no proof, because a cherry-pick omits the commits before it.
  return run.authorship && (await hasRewrittenCommit(repository, run.authorship)) ? "rewritten" : "behind";
}

/**
 * Checks whether a submodule is behind both the run and `HEAD`, as after `git pull` without `git submodule update`.
 * @throws Error if Git fails
 */
async function hasStaleSubmodule(
  outer: GitRepository,
  submodules: readonly GitRepository[],
  run: RunSummary,
) {
  const { commit = "" } = run.git ?? {};
  for (const submodule of isObjectId(commit) ? submodules : []) {
    const readLink = (from: string) =>
      queryGit(outer, ["rev-parse", "--verify", `${from}:${relative(outer.tree, submodule.tree)}`]).catch(
        () => "",
      );
    const current = await readLink("HEAD");
    if (current === submodule.commit) continue;
    // After a squash, the clone may lack the run's commit.
    const git = { commit: (await readLink(commit)) || current, dirty: false };
    if ((await relateToRun(submodule, { ...run, git, trees: [] })) === "behind") return true;
  }
  return false;
}

/** In CI, the jobs of all people and branches share a user and often a machine name. Azure Pipelines sets only `TF_BUILD`. */
function isOwnRun({ user, machine }: RunSummary): boolean {
  const isCi = [process.env.CI, process.env.TF_BUILD].some((value) => value && value !== "false");
  return !isCi && user === getLocalUser().name && machine === hostname();
}

const describeRun = ({ user, machine, git, started }: RunSummary): string =>
  `${sanitizeLine(`${user}@${machine}`)} applied ${git?.commit.slice(0, 7)} ${formatAge(started, new Date())}`;

const formatNotice = (run: RunSummary, relation: Relation): string =>
  relation === "shallow"
    ? `Note: ${describeRun(run)}, and this shallow clone may lack its changes.`
    : relation === "rewritten"
      ? `Note: ${describeRun(run)}, and this checkout has a rewritten version of that commit.`
      : `Note: ${describeRun(run)}, and this plan may undo uncommitted changes of that run.`;

function lackingChangesWarning(runs: readonly LatestRun[]): Diagnostic {
  const paragraphs = runs.map(({ run, changes }) => {
    const steps = Map.groupBy(changes, (change) => displayName({ ...change, host: undefined }));
    const lines = [...steps].slice(0, maxListedSteps).map(([name, [first, ...others]]) => {
      const hosts = others.length === 0 ? first?.host : `${others.length + 1} hosts`;
      return hosts === undefined ? name : `${name} on ${hosts}`;
    });
    if (steps.size > maxListedSteps) lines.push(`and ${steps.size - maxListedSteps} more`);
    return [`${describeRun(run)}. This plan would undo or change:`, ...lines].join("\n  ");
  });
  return warningDiagnostic(
    "checkout-lacks-changes",
    "This checkout lacks changes that were applied",
    `${paragraphs.join("\n\n")}\n\nTo keep these changes, pull or merge them, update any submodules, and plan again.`,
  );
}
