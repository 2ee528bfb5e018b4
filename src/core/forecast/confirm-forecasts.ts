/**
 * @module Checks the forecasts of the individual steps against the changes that precede them in the apply (rule P6).
 * The provider cannot do this, because it plans the instances concurrently and does not know their order.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Answer } from "../../model/changes.ts";
import { listInputs } from "../../model/changes.ts";
import { isOnObject } from "../../model/claim.ts";
import { pathKey, startsWithPath } from "../../model/key.ts";
import { findBreakingTransition, violates } from "../../model/needs.ts";
import { creationKey, deletionKey, encloses } from "../../model/transition.ts";
import { kinds } from "../../resources/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { isNull } from "../../values/value.ts";
import type { DeferredError } from "../provider.ts";
import type { Change } from "../review/change.ts";
import type { InstanceTransition } from "./instance-transition.ts";
import { appliesObject, deletesObject, renewsRevision, toApply, toRemoval } from "./instance-transition.ts";
import { RunChanges } from "./run-changes.ts";

/** The forecasts that no earlier change can invalidate. */
interface ConfirmedForecasts<C> {
  /** The changes that perform no operation on their host. */
  readonly idle: ReadonlySet<C>;
  /** The changes that are certain to fail, with their errors. */
  readonly failing: ReadonlyMap<C, readonly Diagnostic[]>;
  /** The changes that cannot remove their old directory, because it is not empty. */
  readonly blocked: ReadonlySet<C>;
}

/**
 * Finds the changes that do nothing, and those that cannot succeed.
 *
 * @param changes all planned changes in dependency order, with shared objects already marked as kept
 */
export function confirmForecasts<C extends Change>(changes: readonly C[]): ConfirmedForecasts<C> {
  const idle = new Set<C>();
  const failing = new Map<C, readonly Diagnostic[]>();
  if (!changes.some(hasOpenForecast)) return { idle, failing, blocked: new Set() };
  const removals = new Map(changes.filter(deletesObject).map((change) => [change, toRemoval(change)]));
  const applies = new Map(changes.filter(appliesObject).map((change) => [change, toApply(change)]));
  const possible = new RunChanges([...removals.values(), ...applies.values()]);
  const blocked = new Set(
    changes.filter((change) => removals.has(change) && isBlocked(possible, removals.get(change)!)),
  );
  for (const change of blocked) removals.delete(change);

  const run = new RunChanges(removals.values());
  for (const [change, step] of applies) if (isPreempted(run, step)) idle.add(change);
  const mayBeIdle = (change: C) => !idle.has(change) && !removals.has(change) && mayApplyNothing(change);
  for (const [change, step] of applies) if (!idle.has(change) && !mayBeIdle(change)) run.add(step);
  for (const change of changes.filter(mayBeIdle)) {
    const step = applies.get(change);
    if (step !== undefined && mayGetWork(run, step)) run.add(step);
    else idle.add(change);
  }

  for (const change of changes) {
    const { removalErrors, deferredErrors = [] } = change;
    const removal = removals.get(change);
    const errors: Diagnostic[] = [];
    if (removalErrors !== undefined && removal !== undefined) {
      const followsChange = run.on(removal.host).changesBefore(removal, []) !== "no";
      if (!followsChange) errors.push(...removalErrors);
    }
    for (const deferred of deferredErrors) {
      const error = confirmError(run, applies.get(change) ?? toApply(change), deferred);
      if (error !== undefined) errors.push({ ...error, severity: "error" });
    }
    if (errors.length > 0) failing.set(change, errors);
  }
  return { idle, failing, blocked };
}

/** Checks whether the outcome of a change depends on the other changes of the run. */
function hasOpenForecast(change: Change): boolean {
  if (!deletesObject(change) && mayApplyNothing(change)) return true;
  if (change.deferredErrors !== undefined || change.removalErrors !== undefined) return true;
  const { forecast, removalObstacles = [] } = change.decision;
  return forecast?.outcome === "up_to_date_without" || removalObstacles.length > 0;
}

const deletesBefore = (run: RunChanges, step: InstanceTransition, path: string): Answer =>
  run.on(step.host).changesBefore(step, deletionKey(pathKey(path)));

/** Checks whether a directory will still have an entry when it is removed. */
const isBlocked = (run: RunChanges, removal: InstanceTransition): boolean =>
  removal.change.decision.removalObstacles?.some((path) => deletesBefore(run, removal, path) === "no") ===
  true;

/** Checks whether the removals leave an update nothing to do, such as a purge of the file of a removed step. */
function isPreempted(run: RunChanges, step: InstanceTransition): boolean {
  const { forecast } = step.change.decision;
  if (forecast?.outcome !== "up_to_date_without" || hasOverridingReason(step.change)) return false;
  return forecast.paths.every((path) => deletesBefore(run, step, path) === "yes");
}

/**
 * Checks whether an earlier change can leave something to do for a step that is up to date now. A wrong result only makes
 * the plan inexact, because the apply reads the object again. A path with a similar name is therefore not enough.
 */
function mayGetWork(run: RunChanges, step: InstanceTransition): boolean {
  const onlyDeletes = step.claims.every((claim) => claim.role === "forbids" && isOnObject(claim));
  const inputs = listInputs(step).map((key) => (onlyDeletes && startsWithPath(key) ? creationKey(key) : key));
  return run.mayAffect(step, inputs, encloses);
}

/** Returns the error if it is certain. */
function confirmError(
  run: RunChanges,
  step: InstanceTransition,
  deferred: DeferredError,
): Diagnostic | undefined {
  const { error } = deferred;
  if ("needs" in deferred) {
    for (const need of deferred.needs) {
      const breaking = findBreakingTransition(run.on(step.host).transitions, step, need);
      if (breaking === undefined) continue;
      const cause = deferred.explain?.(breaking.claims.find((claim) => violates(claim, need))!);
      return cause === undefined ? error : { ...error, detail: `${error.detail} ${cause}` };
    }
    return undefined;
  }
  if (error.severity === "warning" && run.hostCount > 1) return undefined;
  // A step on another host can start a server or publish a file that this step needs.
  if (deferred.dependsOn.some((key) => key.length === 0) && run.followsAnyChange(step)) return undefined;
  const { dependsOn, needsRepair } = deferred;
  const mayBeResolved = needsRepair ? run.mayRepair(step, dependsOn) : run.mayAffect(step, dependsOn);
  return mayBeResolved ? undefined : error;
}

/** The reasons for which a change counts even without an operation, because its handlers must run (rule C5). */
const overridingReasons: ReadonlySet<Reason["kind"]> = new Set([
  "condition",
  "dependency_replaced",
  "dependency_updated",
  "drift",
  "gone",
  "invalidated",
  "last_apply_failed",
  "requested",
]);

const hasOverridingReason = ({ decision }: Change): boolean =>
  decision.reasons.some(({ kind }) => overridingReasons.has(kind));

/** Checks whether a step performs no operation on the host as it is now, apart from removing its old object. */
function mayApplyNothing(change: Change): boolean {
  const { action } = change.decision;
  if (action === "none" || kinds.get(change.type)?.role !== "step") return false;
  if (hasOverridingReason(change)) return false;
  if (appliesObject(change)) return isUpToDate(change.decision);
  return isNull(change.after) || renewsRevision(change);
}
