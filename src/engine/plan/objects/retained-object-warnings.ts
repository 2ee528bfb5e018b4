/**
 * @module Warns when a file or other object is not deleted because another resource still manages it. If the cause looks
 * like a rename, one warning covers all affected instances and prints the `moved` block (rule C21).
 */

import {
  type Change,
  identifyAction,
  type PlanReview,
  providerSchema,
  runsOnce,
} from "../../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import { isIdle, isUpToDate } from "../../../revision/forecast.ts";
import { listTriggers } from "../../../revision/handlers/triggers.ts";
import { isRecordedWithoutRunning } from "../../../revision/onboarding-decision.ts";
import type { InstancePlanAction, KeepOnHostReason } from "../../../revision/plan-decision.ts";
import { isSkipped } from "../../../revision/skipped-instances.ts";
import { withoutInstanceKey } from "../../../values/address.ts";
import { getFields } from "../../../values/nested-values.ts";
import { isObservable } from "../../../values/schema/schema.ts";
import { displayName } from "../../../values/step-name.ts";
import { subjectFromAddress } from "../../step-address.ts";
import { getRevision } from "../idle-revisions.ts";
import { instanceLocation } from "../instance-diagnostics.ts";
import { createMoveSuggester, identifyMove, type SuggestedMove } from "../moves/suggest-moved-block.ts";

/**
 * An object, such as a file, that is not deleted because a second instance also manages it. It includes the addresses
 * of both instances.
 */
interface RetainedObject {
  readonly address: string;
  readonly retainedBy: string;
  /** It is absent for a wait or handler, which has no object. */
  readonly keeps?: KeepOnHostReason;
  /**
   * The planned action for the resource that stops managing the object. This is `update` if the step is being disabled
   * by its `when` condition.
   */
  readonly action?: InstancePlanAction;
}

/** The parts of a planned change that the warnings depend on. */
type ReviewedChange = Pick<Change, "type" | "subject" | "decision" | "before" | "after">;

/**
 * Returns the warnings about the objects that a review leaves to other instances, and about apparent renames.
 *
 * @param changes all instances with their final decisions
 * @param foreign the instances of other shards that may take over an object
 */
export function describeRetentions(
  { verdicts }: PlanReview,
  changes: readonly ReviewedChange[],
  foreign: readonly ReviewedChange[] = [],
): readonly Diagnostic[] {
  const retained = [...verdicts].flatMap(([{ subject, decision }, { retention, retainedBy }]) =>
    retention === undefined
      ? []
      : { keeps: retention, retainedBy: retainedBy!, address: subject.address, action: decision.action },
  );
  // Do not warn when a `when` condition becomes false. Two steps with opposite conditions may deliberately manage the
  // same object.
  const same = retained.filter(({ keeps, action }) => keeps !== "managed_contents" && action !== "update");
  return [
    ...renameWarnings([...same, ...findRenamedActions(changes)], changes.concat(foreign)),
    ...retained.filter(({ keeps }) => keeps === "managed_contents").map(retainedDirectoryWarning),
    ...[...verdicts].flatMap(([{ subject }, { retention, retainedBy }]) =>
      retention === undefined ? previousObjectWarning(subject.address, retainedBy) : [],
    ),
  ];
}

/**
 * Returns a warning if an update moves a step to another object and leaves the previous one to another step.
 * Items that change places within one loop need none.
 */
const previousObjectWarning = (address: string, retainedBy: string | undefined): readonly Diagnostic[] =>
  retainedBy === undefined || withoutInstanceKey(retainedBy) === withoutInstanceKey(address)
    ? []
    : [
        warningDiagnostic(
          "object-not-deleted",
          "Object will not be deleted from the host",
          `${displayNameFromAddress(address)} now manages another object. Its previous object stays on the host, because ${displayNameFromAddress(retainedBy)} also manages it. To replace the object, change both steps.`,
          locationFromAddress(address),
        ),
      ];

const displayNameFromAddress = (address: string): string => displayName(subjectFromAddress(address));

const locationFromAddress = (address: string) => instanceLocation(subjectFromAddress(address));

const retainedDirectoryWarning = ({ address, retainedBy }: RetainedObject): Diagnostic =>
  warningDiagnostic(
    "directory-not-deleted",
    "Directory will not be deleted",
    `The directory managed by ${displayNameFromAddress(address)} stays on the host with all of its contents, because ${displayNameFromAddress(retainedBy)} manages a path in it. To delete the directory, remove both steps in the same run.`,
    locationFromAddress(address),
  );

/** Finds the waits and handlers that run because they replace an identical one with another address. */
function findRenamedActions(changes: readonly ReviewedChange[]): readonly RetainedObject[] {
  const identify = ({ type: name, subject, decision, before, after }: ReviewedChange) => {
    const object = decision.action === "delete" ? before : after;
    const schema = providerSchema.resources.get(name);
    if (!schema || isObservable(schema) || runsOnce(name) || isSkipped(object)) return undefined;
    const action = identifyAction({ name, schema }, object);
    // With `run_on`, unrelated hosts perform the same action on one machine.
    return action && (getFields(object)!.get("delegated")?.data ? action + subject.host : action);
  };
  const removed = Map.groupBy(changes.filter(isDeleted), identify);
  if (removed.size === 0) return [];
  const added = Map.groupBy(
    changes.filter((one) => one.decision.action === "create" && willRun(one)),
    identify,
  );
  return [...removed].flatMap(([action, [old, ...others]]) => {
    const [successor, ...more] = added.get(action) ?? [];
    if (action === undefined || successor === undefined || others.length + more.length > 0) return [];
    return { address: old!.subject.address, retainedBy: successor.subject.address };
  });
}

const isDeleted = ({ decision }: ReviewedChange): boolean => decision.action === "delete";

const willRun = ({ decision, after }: ReviewedChange): boolean =>
  !isIdle(decision) && !isUpToDate(decision) && !isSkipped(after) && !isRecordedWithoutRunning(decision);

/** Returns one warning for all instances that the same `moved` block would cover. */
function renameWarnings(
  pairs: readonly RetainedObject[],
  changes: readonly ReviewedChange[],
): readonly Diagnostic[] {
  if (pairs.length === 0) return [];
  const suggestMove = createMoveSuggester(
    changes.filter((one) => !isDeleted(one)).map(({ subject }) => subject),
  );
  const findRuns = createRunFinder(changes);
  // A `moved` block cannot move an instance to an address that the state already has.
  const stored = new Set(
    changes.flatMap(({ subject, decision }) => (decision.action === "create" ? [] : subject.address)),
  );
  const suggestions = pairs.map((pair) => ({ ...pair, move: suggestMove(pair.address, pair.retainedBy) }));
  const groups = Map.groupBy(suggestions, (one) => (one.move ? identifyMove(one.move) : JSON.stringify(one)));
  return [...groups.values()].map((group) => {
    const moves = group.flatMap(({ move, retainedBy }) => (move && !stored.has(retainedBy) ? move : []));
    const hint =
      moves.length === 0
        ? ""
        : formatHint(moves, [...new Set(group.flatMap((pair) => findRuns(pair, moves[0]!)))]);
    const objects = group.filter(({ keeps }) => keeps !== undefined);
    const { address, retainedBy } = objects[0] ?? group[0]!;
    const [old, successor] = [address, retainedBy].map(displayNameFromAddress);
    const location = locationFromAddress(address);
    if (objects.length === 0) return renamedActionWarning(address, retainedBy, hint);
    const more = objects.length === 1 ? "" : ` The same applies to ${objects.length - 1} more.`;
    const detail =
      address === retainedBy
        ? `${old} is being replaced, but the old and new instances manage the same object on the host. The object will be updated in place instead of being deleted.`
        : `${old} is being removed, but ${successor} manages the same object on the same host. The old instance is removed from the state only, and the object stays on the host.${more}${hint}`;
    return warningDiagnostic(
      "object-not-deleted",
      "Object will not be deleted from the host",
      detail,
      location,
    );
  });
}

/** Returns the warning that an action runs again under a new address. `hint` is the result of {@link formatHint}. */
const renamedActionWarning = (from: string, to: string, hint: string): Diagnostic =>
  warningDiagnostic(
    "missing-moved-block",
    "Renamed step or handler will run again",
    `${displayNameFromAddress(from)} is being removed, and the new ${displayNameFromAddress(to)} does the same.${hint}`,
    locationFromAddress(from),
  );

/** Returns a function that names the commands and handlers that run because an instance has a new address. */
function createRunFinder(
  changes: readonly ReviewedChange[],
): (pair: RetainedObject, move: SuggestedMove) => readonly string[] {
  const byAddress = new Map(changes.map((one) => [one.subject.address, one]));
  const triggered = Map.groupBy(
    changes.filter(
      (one) => (one.decision.action === "replace" || one.decision.runEvidence?.cause) && willRun(one),
    ),
    ({ subject }) => subject.host,
  );
  const name = ({ subject }: ReviewedChange) => displayName({ ...subject, host: undefined });
  return ({ address, retainedBy, keeps }, { isRename }) => {
    const { before, subject } = byAddress.get(address)!;
    const revision = getRevision(before)?.data;
    const notified = ((isRename && triggered.get(subject.host)) || []).filter((one) =>
      listTriggers(one.before).some((seen) => seen === revision),
    );
    return [...(keeps === undefined ? [byAddress.get(retainedBy)!] : []), ...notified].map(name);
  };
}

/**
 * Returns the advice to add a `moved` block, which avoids running the steps and handlers in `runs`.
 * @param moves the suggestions for the block, which differ at most in their circuit
 */
export function formatHint(moves: readonly SuggestedMove[], runs: readonly string[]): string {
  const { from, to } = moves[0]!;
  const circuits = [...new Set(moves.flatMap(({ circuit }) => circuit ?? []))].sort();
  const noun = circuits.length === 1 ? "circuit" : "each of the circuits";
  const place = circuits.length === 0 ? "outside the circuits" : `to ${noun} ${circuits.join(", ")}`;
  const effect = runs.length === 0 ? "keep its state" : `avoid running ${formatNameList(runs)}`;
  return `\n\nIf this is a rename or a move, add this block ${place} to ${effect}:\n\n  moved {\n    from = ${from}\n    to   = ${to}\n  }`;
}
