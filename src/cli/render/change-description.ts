/** @module Describes the planned action for an instance and its reasons in one line. */

import { declaresAbsence, runsOnce } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { PlannedChange } from "../../engine/index.ts";
import { changesHost, classifyEffect, explainReasons } from "../../engine/json/index.ts";
import { revokesInPlace } from "../../revision/decide-removal.ts";
import { isIdle, isUpToDate } from "../../revision/forecast.ts";
import { decideHandlerRun, type HandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { getRevocation, type KeepOnHostReason, type Reason } from "../../revision/plan-decision.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { formatPath, type Path } from "../../values/path.ts";
import { describeCreationDoubt } from "./creation-doubt.ts";
import { getCreationVerb } from "./creation-verb.ts";
import { describeOnboardingObstacle, describeRecording } from "./onboarding-text.ts";

/**
 * Callbacks that supply the name and planned action of a dependency, for phrases such as "because config will be
 * updated".
 */
export interface ChangeReasonLookups {
  readonly name: (address: string) => string;
  /** Returns the planned action for an address as a past participle, such as `updated`, `replaced` or `created`. */
  readonly becomes: (address: string) => string;
}

interface ChangeReasonContext extends ChangeReasonLookups {
  /** Whether the instance is imported in this run. */
  readonly isImport?: boolean;
}

/** Returns the phrase that follows an instance's address, such as `will be created`. */
export function describeChange(change: PlannedChange, names: ChangeReasonLookups): string {
  const [{ action }, reasons] = [change.decision, explainReasons(change)];
  const run = change.role === "handler" ? decideHandlerRun(change) : undefined;
  const skip = change.decision.runEvidence?.obstacle;
  if (run?.cause === "idle") return "will not run because the steps that notify it do not change the host";
  if (skip?.isCertain) return `will be skipped because ${skip.reason}`;
  const recording = describeRecording(change, "will be", names.name);
  if (recording !== undefined) return recording;
  const obstacle = classifyEffect(change) === "runs" ? describeOnboardingObstacle(change, names.name) : "";
  const skipping =
    run?.moment && (isSkipped(change.after) || action === "update")
      ? undefined
      : describeSkipping(change, names);
  if (skipping !== undefined) return skipping;
  if (run) return describeHandler(change, run, names) + obstacle + describePossibleSkip(change);
  if (action !== "delete" && classifyEffect(change) === "removed")
    return withReasons(
      `will remove its object from the host${describeCreationDoubt(change)}`,
      reasons,
      names,
    );
  const repeat = describeSkippedRerun(change) ?? describeRepeat(change, "will be");
  if (repeat !== undefined) return repeat;
  if (action === "update" && isUnexplainedDrift(reasons))
    return "changed outside Conn3x and will be reverted";
  if (
    action !== "delete" &&
    reasons.some(({ kind, restored, cause }) => kind === "gone" && !restored && !cause)
  )
    return reasons.some(({ rebuilt }) => rebuilt)
      ? "will be recreated because its host was replaced by another machine"
      : "was deleted outside Conn3x and will be recreated";
  const outcome =
    action === "delete"
      ? describeRemoval(change)
      : action === "create"
        ? describeCreation(change)
        : actionPhrases[action];
  const text =
    withReasons(outcome, reasons, { ...names, isImport: change.importing !== undefined }) +
    describeEarlierRun(change);
  if (action !== "delete" && classifyEffect(change) === "recorded" && isUpToDate(change.decision))
    return `${text} (no effect on the host)`;
  return action === "replace" ? `${text}${describeKeptOldObject(change)}` : text + obstacle;
}

/** Returns the clause for a command or reboot that an earlier apply has started, or an empty string. */
export const describeEarlierRun = ({ type, decision }: PlannedChange): string =>
  runsOnce(type) && decision.reasons.some(({ kind }) => kind === "last_apply_failed")
    ? "; it may already have run"
    : "";

/** Describes a changed command that its run condition skips on the host as it is now. Returns undefined otherwise. */
export function describeSkippedRerun({ type, decision }: PlannedChange, conditions = ""): string | undefined {
  if (decision.action !== "update" || !isUpToDate(decision) || !runsOnce(type)) return undefined;
  const doubt = isIdle(decision) ? "" : "; an earlier step may still make it run";
  return `will be skipped because of its run condition${conditions && ` (${conditions})`}${doubt}`;
}

/** Returns the clause for a handler that the apply may skip, or an empty string. */
export const describePossibleSkip = ({ decision: { runEvidence } }: PlannedChange): string =>
  runEvidence?.obstacle ? `; it is skipped if ${runEvidence.obstacle.reason}` : "";

export const whenFalseReason = 'its "when" condition is false';

/**
 * Describes a step or handler that is skipped, for example because `when` is false, or that will stop being skipped.
 * Returns undefined in all other cases.
 */
function describeSkipping(change: PlannedChange, names: ChangeReasonLookups): string | undefined {
  const { before, after, decision, role } = change;
  if (decision.action !== "create" && decision.action !== "update") return undefined;
  const [was, is] = [isSkipped(before), isSkipped(after)];
  if (is && was)
    return withReasons("is still skipped, but its state will be updated", explainReasons(change), names);
  if (is && decision.action === "create")
    return `will be skipped because ${role === "handler" ? "no step notifies it on this host" : whenFalseReason}`;
  const { keeps = "no_object" } = decision;
  const kept = keeps === "no_object" ? "" : `; the object stays on the host (${keepReasonTexts[keeps]})`;
  if (is)
    return `will be treated as removed because ${whenFalseReason}${getRevocation(decision) ? "; access will be revoked" : kept}`;
  return was ? 'will no longer be skipped because its "when" condition is true' : undefined;
}

const actionPhrases = {
  none: "will not change",
  update: "will be updated",
  replace: "must be replaced",
} as const;

/** Checks whether changes outside Conn3x are the only reasons for an update. */
export const isUnexplainedDrift = (reasons: readonly Reason[]): boolean =>
  reasons.length > 0 && reasons.every(({ kind, cause, restored }) => kind === "drift" && !cause && !restored);

export const restoredReason = "its last change was restored after its handler failed";

/** Describes a change that only repeats a restored one. Returns undefined for any other change. */
export const describeRepeat = (change: PlannedChange, be: string): string | undefined =>
  change.decision.isRestored &&
  changesHost(change) &&
  explainReasons(change).every(({ restored }) => restored)
    ? `${be} applied again because ${restoredReason}`
    : undefined;

function describeCreation(change: PlannedChange): string {
  if (declaresAbsence(change.type, change.after)) return "is already absent";
  switch (classifyEffect(change)) {
    case "updated":
      return "already exists and will be updated";
    case "adopted":
      return "already exists and will be adopted";
    case "taken_over":
      return "already exists and will be adopted and updated";
    default:
      return `will be ${getCreationVerb(change)}`;
  }
}

/** The explanations of why an object is left on its host, which the plan shows in parentheses. */
export const keepReasonTexts: Record<Exclude<KeepOnHostReason, "no_object">, string> = {
  on_remove: 'on_remove = "keep"',
  default: 'to remove it, first apply the unchanged step with on_remove = "delete"',
  there_before: "Conn3x did not create it",
  packaged: 'a package needs it; to remove it, first apply the unchanged step with on_remove = "delete"',
  modified:
    'it has a change on the host that its drift block keeps; to remove it, first apply the unchanged step with on_remove = "delete"',
  shared: "another step or resource also manages it",
  same_object: "the replacement is the same object",
  managed_contents: "another step manages a path inside it",
  not_empty: "the directory is not empty",
  host_gone: "the host no longer exists",
  host_removed: 'on_host_removed is "forget"',
  module_kept: 'its module has on_remove = "keep"',
  host_replaced: "it is on the previous machine",
  forgotten: "destroy = false",
};

const describeKeptOldObject = ({ decision: { keeps } }: PlannedChange): string =>
  keeps === undefined || keeps === "no_object"
    ? ""
    : `; the old object stays on the host (${keepReasonTexts[keeps]})`;

function describeRemoval(change: PlannedChange): string {
  const { decision } = change;
  if (decision.keeps === "host_removed")
    return `will be forgotten without connecting to the host (${keepReasonTexts.host_removed})`;
  if (decision.keeps === "no_object" || classifyEffect(change) === "forgotten")
    return "will be removed from the state (no effect on the host)";
  if (decision.keeps !== undefined)
    return `will be removed from the state but left on the host (${keepReasonTexts[decision.keeps]})`;
  const revokes = getRevocation(decision);
  if (revokes !== undefined)
    return `will be ${revokesInPlace(revokes) ? "removed from the state but left on the host" : "deleted"}; access will be revoked`;
  return decision.reasons.some(({ kind }) => kind === "destroy") ? "will be destroyed" : "will be deleted";
}

function describeHandler(
  change: PlannedChange,
  { outcome, cause, moment }: HandlerRun,
  names: ChangeReasonLookups,
): string {
  const { action } = change.decision;
  const reasons = explainReasons(change);
  if (cause === "unchanged") return actionPhrases.none;
  if (cause === "final_run" || moment === "update")
    return "will run because a step that notified it was removed";
  if (outcome !== "skipped") return withReasons(runPhrases[cause] ?? "will run", reasons, names);
  if (action === "create" || action === "replace") return "will be recorded in the state without running";
  const stateChange = action === "delete" ? "removed from the state" : "updated";
  return withReasons(`will be ${stateChange} without running`, reasons, names);
}

const runPhrases: Partial<Record<HandlerRun["cause"], string>> = {
  maintenance: "will run first",
  first_run: "will run for the first time",
};

function withReasons(outcome: string, reasons: readonly Reason[], names: ChangeReasonContext): string {
  const describeTriggers = (dependencies: readonly string[]): string =>
    dependencies.length === 0 ? "its triggers changed" : dependencyClause(dependencies, names);
  const clauses = new Set(
    reasons.flatMap(
      (reason) =>
        describeReason(names.isImport ? { ...reason, imported: true } : reason, describeTriggers) ?? [],
    ),
  );
  return clauses.size === 0 ? outcome : `${outcome} because ${formatNameList([...clauses])}`;
}

/**
 * Returns the explanation that follows "because" in a plan, or undefined if the action needs no explanation.
 *
 * @param describeTriggers formats the explanation when other resources trigger the change. It receives their addresses.
 */
export function describeReason(
  reason: Reason,
  describeTriggers: (dependencies: readonly string[]) => string,
): string | undefined {
  const {
    kind,
    aspect,
    paths = [],
    dependencies = [],
    rebuilt,
    imported,
    keyRemoved,
    moduleKeyRemoved,
  } = reason;
  if (reason.restored) return restoredReason;
  if (reason.cause !== undefined) return `it ${reason.cause}`;
  switch (kind) {
    case "create":
    case "destroy":
      return undefined;
    case "config":
    case "identity":
      if (imported) return `${formatSettingsWithVerb(paths, "differs", "differ")} from the imported object`;
      if (aspect !== undefined) return `${aspect} changed in the configuration`;
      return paths.length === 0
        ? "its configuration changed"
        : `${pathList(paths)} changed in the configuration`;
    case "bookkeeping":
      return "Conn3x records new details about it";
    case "drift":
      return `${paths.length === 0 ? "it" : pathList(paths)} changed outside Conn3x`;
    case "gone":
      return rebuilt ? "its host was replaced by another machine" : "it was deleted outside Conn3x";
    case "dependency_updated":
    case "dependency_replaced":
    case "triggers":
      return describeTriggers(dependencies);
    case "pending":
      return "it is new or still pending from an earlier apply";
    case "maintenance":
      return "the maintenance is unfinished";
    case "cannot_update":
      return `${paths.length === 0 ? "it" : pathList(paths)} cannot be changed in place`;
    case "last_apply_failed":
      return "its last apply did not finish";
    case "no_longer_delivered":
      return "an earlier step no longer delivers its file";
    case "condition":
      return "its condition uses a read and is not false";
    case "invalidated":
      return `an earlier step changes its ${aspect}`;
    case "shared_run":
      return "another host needs the playbook";
    case "requested":
      return "-replace was used";
    case "deposed":
      return "it is left over from an earlier replacement";
    case "removed":
      return keyRemoved || moduleKeyRemoved
        ? "it is no longer in for_each"
        : "it is no longer in the configuration";
    case "host_removed":
      return "its host is no longer in the circuit";
    case "unknown_input":
      return `${paths.length === 0 ? "an input is" : formatSettingsWithVerb(paths, "is", "are")} known only after apply`;
  }
}

function dependencyClause(addresses: readonly string[], { name, becomes }: ChangeReasonLookups): string {
  const outcomes = new Map<string, Set<string>>();
  for (const address of addresses) {
    const outcome = becomes(address);
    outcomes.getOrInsertComputed(outcome, () => new Set()).add(name(address));
  }
  const clauses = [...outcomes].map(([outcome, named]) => `${formatNameList([...named])} will be ${outcome}`);
  return formatNameList(clauses);
}

function formatSettingsWithVerb(paths: readonly Path[], one: string, several: string): string {
  if (paths.length === 0) return `its configuration ${one}`;
  return `${pathList(paths)} ${listSettingNames(paths).length === 1 ? one : several}`;
}

/** The settings whose names are not nouns. Without quotes, a phrase such as "its run changed" is hard to read. */
const settingsToQuote: ReadonlySet<string> = new Set([
  "run",
  "when",
  "drift",
  "creates",
  "unless",
  "only_if",
  "changed_when",
  "validate",
  "follow",
  "create",
  "append",
  "update",
  "recurse",
  "purge",
  "keep",
  "include",
  "exclude",
  "strip",
  "hold",
  "before",
  "after",
]);

/** Names a list instead of its elements, because an index means nothing without the configuration. */
function listSettingNames(paths: readonly Path[]): readonly string[] {
  const names = paths.map((path) => {
    const end = path.findIndex((step) => "index" in step);
    return formatPath(end < 0 ? path : path.slice(0, end));
  });
  return [...new Set(names)];
}

function pathList(paths: readonly Path[]): string {
  const names = listSettingNames(paths).map((name) =>
    settingsToQuote.has(name) ? `"${name}" setting` : name,
  );
  return `its ${formatNameList(names)}`;
}
