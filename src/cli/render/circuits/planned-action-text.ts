/**
 * @module Formats the last column of a plan row, such as `will be created` or `will run because config will change`.
 */

import { declaresAbsence, describeDataLoss, isReboot, runsAnsible, runsOnce } from "../../../core/index.ts";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import type { PlannedChange } from "../../../engine/index.ts";
import { type ChangeEffect, explainReasons, leavesAccess } from "../../../engine/json/index.ts";
import { toDisplayed } from "../../../resources/framework/hook-requests.ts";
import { kinds } from "../../../resources/index.ts";
import { revokesInPlace } from "../../../revision/decide-removal.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { isIdle, isUpToDate } from "../../../revision/forecast.ts";
import { decideHandlerRun } from "../../../revision/handlers/decide-handler-run.ts";
import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import { getRevocation, type Reason } from "../../../revision/plan-decision.ts";
import { isSkipped, wasSkipped } from "../../../revision/skipped-instances.ts";
import { withKey } from "../../../values/address.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { Path } from "../../../values/path.ts";
import { formatMemberPath } from "../../../values/step-name.ts";
import {
  describeEarlierRun,
  describePossibleSkip,
  describeReason,
  describeRepeat,
  describeSkippedRerun,
  isUnexplainedDrift,
  keepReasonTexts,
  whenFalseReason,
} from "../change-description.ts";
import { describeCreationDoubt, describeUnknownCondition } from "../creation-doubt.ts";
import { getCreationVerb } from "../creation-verb.ts";
import { describeOnboardingObstacle, describeRecording } from "../onboarding-text.ts";
import { instanceFromAddress } from "../parse-resource-address.ts";
import { findRevertedDifferences } from "./drift-descriptions.ts";
import { describeProcedureAction } from "./procedure-action-text.ts";
import { stateAppearances } from "./status-labels.ts";
import { toRedactedObject } from "./step-title.ts";
import { isWithheldByImport } from "./write-only-and-file-diffs.ts";

/** Plans use the future tense, or `possible` for an uncertain change. Reports of an apply use the past tense. */
export type ActionVerbTense = "future" | "possible" | "past";

const verbs = {
  future: { be: "will be", run: "will run", reboot: "will reboot the host", exists: "already exists" },
  possible: { be: "may be", run: "may run", reboot: "may reboot the host", exists: "already exists" },
  past: { be: "was", run: "ran", reboot: "rebooted the host", exists: "already existed" },
} as const;

const changeVerbs = { future: "will change", possible: "may change", past: "changed" } as const;

/** The context that is needed to describe the action in one row of a plan. */
export interface PlanRowContext {
  /** Returns the short step name for a resource address, such as `config`. */
  readonly name: (address: string) => string;
  /** Returns the effect that the plan shows for a resource address, if it has a change. */
  readonly effectOf: (address: string) => ChangeEffect | undefined;
  /** Checks whether the change at an address may turn out to be unneeded. By default, every change is certain. */
  readonly isUncertain?: (address: string) => boolean;
  /** Checks whether the change at an address is a new command that its run condition may skip. */
  readonly mayBeSkipped?: (address: string) => boolean;
  /** The names of the deleted steps that used to trigger this step or handler. */
  readonly removed: readonly string[];
  readonly tense: ActionVerbTense;
}

/**
 * Returns the text in the last column of the plan table: the action and its reason, followed by any notes about data
 * loss, moves and imports.
 */
export function describeRowAction(
  change: PlannedChange,
  effect: ChangeEffect,
  context: PlanRowContext,
): string {
  const { decision, movedFrom, importing, unread } = change;
  const dataLoss = describeDataLoss(change);
  const clauses = [
    ...(decision.action === "none" ? [] : [describeAction(change, effect, context)]),
    ...(getRevocation(decision) ? [`access ${verbs[context.tense].be} revoked`] : []),
    ...(dataLoss === undefined ? [] : [dataLoss]),
    ...(movedFrom === undefined ? [] : [`moved from ${formerName(change, movedFrom)}`]),
    ...(keepsResult(change) ? ["keeps its result"] : []),
    ...(importing === undefined
      ? []
      : [`${verbs[context.tense].be} imported from ${JSON.stringify(importing)}`]),
    ...(unread && decision.action !== "none" ? ["the host was not read"] : []),
  ];
  return clauses.join("; ");
}

/** Checks whether a command or reboot moves to another host without running again. */
function keepsResult({ type, decision, movedFrom, host, after }: PlannedChange): boolean {
  if (movedFrom === undefined || decision.action !== "none" || !runsOnce(type) || isSkipped(after))
    return false;
  return instanceFromAddress(movedFrom)?.host !== host;
}

/**
 * Describes where a resource was moved from, such as `host web1`, `step old` or `step old on host web1`. Falls back to
 * the previous address.
 */
function formerName({ circuit, member, ownKey, role, host }: PlannedChange, movedFrom: string): string {
  const old = instanceFromAddress(movedFrom);
  if (old === undefined) return movedFrom;
  const { host: oldHost, member: oldMember = old.name } = old;
  const prefix = old.circuit === undefined || old.circuit === circuit ? "" : `${old.circuit} / `;
  const name = prefix + withKey(formatMemberPath(oldMember), old.ownKey);
  const isSame = prefix === "" && oldMember === member && old.ownKey === ownKey;
  const otherMember = role === undefined || isSame ? [] : [`${role} ${name}`];
  const otherHost = oldHost !== undefined && oldHost !== host ? [`host ${oldHost}`] : [];
  return [...otherMember, ...otherHost].join(" on ") || movedFrom;
}

function describeAction(change: PlannedChange, effect: ChangeEffect, context: PlanRowContext): string {
  const { decision, condition } = change;
  const { be, run } = verbs[context.tense];
  if (condition !== undefined && effect !== "left_out") {
    const verb = effect === "new" ? getCreationVerb(change) : stateAppearances[effect].label;
    const action = effect === "runs" ? run : `${be} ${verb}`;
    if (context.tense === "past") return action;
    return describeProcedureAction(action, condition, describeRunConditions(change));
  }
  const { isFinal, obstacle } = decision.runEvidence ?? {};
  if (isFinal && obstacle && effect !== "runs") return `${be} skipped because ${obstacle.reason}`;
  const skipped =
    context.tense === "past" ? undefined : describeSkippedRerun(change, describeRunConditions(change));
  return skipped ?? describeRepeat(change, be) ?? describeEffect(change, effect, context);
}

/** Returns the usual wording for each effect, with its reason. */
function describeEffect(change: PlannedChange, effect: ChangeEffect, context: PlanRowContext): string {
  const { decision } = change;
  const { be, exists } = verbs[context.tense];
  const obstacle = decision.runEvidence?.obstacle;
  const why = joinReasonClauses(selectUserFacingReasons(change), context);
  const kept =
    decision.keeps !== undefined && decision.keeps !== "no_object" ? keepReasonTexts[decision.keeps] : "";
  const isDelete = decision.action === "delete";
  const doubt = context.tense === "past" ? "" : describeCreationDoubt(change);
  switch (effect) {
    case "new":
      return withReason(`${be} ${getCreationVerb(change)}${doubt}`, why);
    case "taken_over":
      if (change.importing !== undefined) return withReason(`${be} updated`, why);
      return `${exists} and ${be} adopted and updated${decision.existing === undefined ? " (differences not known in advance)" : ""}`;
    case "adopted":
      return `${exists} and ${be} adopted`;
    case "updated":
      if (context.tense === "possible") return withReason(changeVerbs.possible, why);
      if (decision.removing) return `${exists} and ${be} updated`;
      return isUnexplainedDrift(explainReasons(change))
        ? describeDrift(change, be)
        : withReason(`${be} updated`, why);
    case "replaced":
      return `${withReason(`${be} replaced`, why)}${kept && `; the old object stays on the host (${kept})`}`;
    case "removed":
      if (isDelete) return describeRemoval(change, be, why);
      if (wasSkipped(getFields(change.after))) return describeRemoval(change, be, whenFalseReason);
      return withReason(`${be} removed${doubt}`, why);
    case "checked":
      return `${be} checked${context.tense === "past" ? "" : describeUnknownCondition(change)}`;
    case "kept":
      return isDelete
        ? `${be} removed from the state but left on the host (${kept})`
        : `${be} skipped because ${whenFalseReason}; the object stays on the host (${kept})`;
    case "forgotten":
      return describeForgetting(change, be, why);
    case "recorded":
      if (obstacle) return `${be} skipped because ${obstacle.reason}`;
      return describeRecording(change, be, context.name) ?? describeStateUpdate(change, why, context);
    case "left_out":
      return withReason(`${be} skipped`, describeSkipReason(change));
    case "runs":
      return (
        describeRun(change, why, context) +
        describeOnboardingObstacle(change, context.name) +
        (context.tense === "past" ? "" : describePossibleSkip(change))
      );
    case "none":
      return "";
  }
}

/** Describes a step that is dropped from the state, or skipped, without any change on the host. */
function describeForgetting(change: PlannedChange, be: string, why: string): string {
  const { keeps, action } = change.decision;
  if (keeps === "host_removed")
    return `${be} forgotten without connecting to the host (${keepReasonTexts[keeps]})${leavesAccess(change) ? "; it stays in effect" : ""}`;
  return action === "delete"
    ? withReason(`${be} removed from the state`, why)
    : withReason(`${be} skipped`, describeSkipReason(change));
}

function describeStateUpdate(
  { decision, type, after }: PlannedChange,
  why: string,
  { tense }: PlanRowContext,
): string {
  const isCurrent =
    (isIdle(decision) && isUpToDate(decision)) ||
    decision.found === "as_wanted" ||
    decision.onboarding?.outcome === "required";
  const is = tense === "past" ? "was" : "is";
  const finding = declaresAbsence(type, after)
    ? `it ${is} already absent`
    : `the host ${is} already up to date`;
  const cause = isCurrent ? `${finding}, so ` : "";
  return `${why && `${why}; `}${cause}only the state ${verbs[tense].be} updated`;
}

const describeSkipReason = (change: PlannedChange): string =>
  change.role === "handler" && getActionPhase(change) === undefined ? "no step notifies it" : whenFalseReason;

function describeRun(change: PlannedChange, why: string, context: PlanRowContext): string {
  const { removed, tense } = context;
  const { decision, role } = change;
  const { run, reboot } = verbs[tense];
  const { cause, moment } = role === "handler" ? decideHandlerRun(change) : {};
  if (cause === "maintenance") return withReason(`${run} first`, why);
  if (getActionPhase(change) === "after" && decision.reasons.some(({ kind }) => kind === "triggers"))
    return `${run} to end the maintenance`;
  if (cause === "final_run" || moment === "update")
    return withReason(
      run,
      removed.length === 0 ? "a step that notified it was removed" : describeRemovedSteps(removed),
    );
  const guarded = cause === "triggers" ? describeGuardedCauses(change, context) : undefined;
  if (guarded !== undefined) return guarded;
  // Only a computed hash of the Ansible files has changed, which the decision does not list as a reason.
  if (why === "" && decision.action === "update" && runsAnsible(change.type))
    return withReason(`${run} again`, "its files or inputs changed");
  const doubt = tense === "past" || role === "handler" ? "" : describeUnknownCondition(change);
  const firstRun = isReboot(change.type) ? reboot + doubt : run + (doubt || " for the first time");
  const text = why === "" ? firstRun : withReason(role === "handler" ? run : `${run} again`, why);
  const condition = describeRunConditions(change);
  return `${text}${condition && `, ${condition}`}${tense === "past" ? "" : describeEarlierRun(change)}`;
}

/** Describes the run of a handler whose only causes are new commands with a run condition. Returns undefined otherwise. */
function describeGuardedCauses(
  { decision }: PlannedChange,
  { name, mayBeSkipped, removed, tense }: PlanRowContext,
): string | undefined {
  if (tense !== "future" || mayBeSkipped === undefined) return undefined;
  const causes = decision.reasons.flatMap(({ dependencies = [] }) => dependencies);
  if (causes.length === 0 || !causes.every(mayBeSkipped)) return undefined;
  if (removed.length > 0) return withReason(verbs.future.run, describeRemovedSteps(removed));
  const names = [...new Set(causes.map(name))];
  return `${verbs.future.run} if ${names.length === 1 ? names[0] : `one of ${formatNameList(names)}`} runs`;
}

/** Checks whether a change is the first run of a command whose run condition is only evaluated during the apply. */
export const isNewGuardedCommand = (change: PlannedChange): boolean =>
  change.decision.action === "create" && runsOnce(change.type) && describeRunConditions(change) !== "";

/** Returns the condition under which a step runs, such as `unless test -e /srv/done`, or an empty string. */
export function describeRunConditions({ role, type, after, description }: PlannedChange): string {
  const condition = role === "handler" ? "" : (getKindPhrase(type, "condition", after) ?? "");
  return condition !== "" && description?.replacesScript ? "if it is needed" : condition;
}

const describeDrift = ({ type, before }: PlannedChange, be: string): string =>
  getKindPhrase(type, "drift", before) ?? `changed outside Conn3x and ${be} reverted`;

/**
 * Describes a planned deletion. A resource type can override the default wording, for example with
 * `is removed if it is empty`.
 */
function describeRemoval({ type, before, decision }: PlannedChange, be: string, why: string): string {
  const revocation = getRevocation(decision);
  if (revokesInPlace(revocation)) {
    const remainder = revocation === "grants" ? "the file stays" : "stays";
    return `${withReason(`${be} removed from the state`, why)}, but ${remainder} on the host`;
  }
  const phrase = getKindPhrase(type, "removal", before);
  if (phrase === undefined) return withReason(`${be} removed`, why);
  // The phrase is in the present tense, but a plan describes its other rows with "will be".
  const action = be.endsWith(" be") ? phrase.replace(/^is /, `${be} `) : phrase;
  return why === "" ? action : `${why}, so it ${action}`;
}

const withReason = (action: string, why: string): string =>
  why === "" ? action : `${action} because ${why}`;

const describeRemovedSteps = (steps: readonly string[]): string =>
  `${formatNameList(steps)} ${steps.length === 1 ? "was" : "were"} removed`;

/**
 * Returns the reasons for a change as the plan should show them. Derived attributes, such as a content hash, are
 * filtered out.
 */
function selectUserFacingReasons(change: PlannedChange): readonly Reason[] {
  const reasons = explainReasons(change);
  const kind = kinds.get(change.type);
  if (kind === undefined) return reasons;
  const { attributes } = kind.schema;
  const isWritten = ([first]: Path): boolean => {
    if (first === undefined || !("attribute" in first)) return true;
    if (isWithheldByImport(change, first.attribute)) return false;
    const attribute = attributes[first.attribute];
    return attribute === undefined || attribute.required === true || attribute.optional === true;
  };
  return reasons.flatMap((reason) => {
    const { paths = [] } = reason;
    const written = paths.filter(isWritten);
    if (reason.kind === "drift") {
      // Leave a drifted attribute out of the one-line reason if the plan describes its drift in detail on the following
      // lines.
      const described = findRevertedDifferences(change, change.before);
      return [{ ...reason, paths: written.filter((path) => !described.has(getRootName(path))) }];
    }
    return [written.length === 0 ? reason : { ...reason, paths: written }];
  });
}

const joinReasonClauses = (reasons: readonly Reason[], context: PlanRowContext): string =>
  [...new Set(reasons.flatMap((reason) => describeRowReason(reason, context) ?? []))].join(" and ");

function describeRowReason(
  reason: Reason,
  { name, effectOf, isUncertain, removed, tense }: PlanRowContext,
): string | undefined {
  return describeReason(reason, (causes) => {
    // A step that only may change is not the reason for a certain run.
    const dependencies = tense === "future" ? causes.filter((one) => !isUncertain?.(one)) : causes;
    if (dependencies.length === 0)
      return removed.length === 0 ? "its triggers changed" : describeRemovedSteps(removed);
    // A step that is up to date can still get a new revision, for example if its host has a new address (rule C5).
    const changing = dependencies.filter(
      (one) => effectOf(one) !== "recorded" && effectOf(one) !== "adopted",
    );
    const names = formatNameList([...new Set((changing.length > 0 ? changing : dependencies).map(name))]);
    if (changing.length === 0) return `the state of ${names} ${verbs[tense].be} updated`;
    return `${names} ${changeVerbs[tense]}`;
  });
}

/** Returns the wording that a kind provides in place of the default, if any. */
export function getKindPhrase(
  type: string,
  hook: "condition" | "drift" | "removal",
  object: PlannedChange["after"],
) {
  const kind = kinds.get(type);
  return kind?.display?.[hook]?.({ settings: toDisplayed(kind, toRedactedObject(object)) });
}
