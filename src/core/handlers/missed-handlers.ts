/** @module Fails a plan in which OpenTofu or Terraform would lose the final run of a handler (rule C22). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { isWithdrawn } from "../../model/needs.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, type Value } from "../../values/value.ts";
import { toModelStep } from "../claims/model-step.ts";
import {
  appliesObject,
  findDeclaredRoute,
  isEnabledObject,
  toRemoval,
} from "../forecast/instance-transition.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import { getRestoreName } from "../restore/index.ts";
import type { Change } from "../review/change.ts";
import type { Verdict } from "../review/verdict.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import {
  endsHandler,
  getFinalRunNeed,
  getHandlerObject,
  mayHaveFinalRun,
  removesStep,
} from "./final-runs.ts";

/**
 * Withdraws the final runs of deleted handlers, because these engines delete a handler before the steps that notify it.
 * A handler gets an error unless another one restarts or reloads its service.
 *
 * @param verdicts the verdicts for `changes`, which are updated
 */
export function withdrawFinalRuns(changes: readonly Change[], verdicts: Map<Change, Verdict>): void {
  const deleted = [...verdicts].filter(
    ([change, { decision }]) => decideHandlerRun({ ...change, decision }).moment === "after_steps",
  );
  if (deleted.length === 0) return;
  const byHost = Map.groupBy(changes, getHost);
  for (const [handler] of deleted) {
    const errors = isCovered(handler, byHost.get(getHost(handler))!) ? undefined : [lostRunError(handler)];
    verdicts.set(handler, { decision: { ...handler.decision, runEvidence: undefined }, errors });
  }
}

/**
 * Returns a function to call for each change that the provider plans in a direct run. It returns the errors for the
 * final runs that the changes so far would lose.
 *
 * @param waitForOtherPlans resolves once the engine has stopped sending requests. A deletion is planned in no particular
 *   order, so the changes that make its run unnecessary may follow it. Only one call waits, to leave the engine its other slots.
 * @param isHostListed see `createListedHostCheck`
 */
export function createLostRunCheck(
  waitForOtherPlans: () => Promise<void>,
  isHostListed: (ssh: Value | undefined) => boolean | undefined,
): (change: Change) => Promise<readonly Diagnostic[]> {
  const byHost = new Map<DeclaredRoute | undefined, Change[]>();
  const ending = new Set<Change>();
  const configured = new Set<string | undefined>();
  let isWaiting = false;
  const isLost = (handler: Change): boolean => {
    const { before, after } = handler;
    const local = byHost.get(getHost(handler))!;
    const hasConfiguredSteps = () => local.some((one) => !isNull(one.after));
    const isHostRemoved =
      configured.has(identifyHandler(handler)) ||
      (!hasConfiguredSteps() && !isHostListed(getSshBlock(before)));
    if (isNull(after) && isHostRemoved) return false;
    const triggers = new Set<unknown>(listTriggers(before));
    const notifies = (one: Change) => triggers.has(getOwnerRevision(one.before)) && removesStep(one);
    const isNotified = isMarkedAsPending(before) || local.some(notifies);
    if (!isNotified || isCovered(handler, local)) return false;
    // The apply runs a disabled handler, unless it removes a step of the service. It does not see the steps that stay.
    const withdrawn = local.flatMap(listWithdrawnClaims);
    const { claims } = getFinalRunNeed(handler)!;
    if (!isWithdrawn([], withdrawn, claims)) return isNull(after);
    return !isWithdrawn(local.filter((one) => isEnabledObject(one.after)).map(toStep), withdrawn, claims);
  };
  return async (change) => {
    const host = getHost(change);
    byHost.getOrInsert(host, []).push(change);
    const identity = isNull(change.after) ? undefined : identifyHandler(change);
    if (identity !== undefined) configured.add(identity);
    if (endsHandler(change) && mayHaveFinalRun(change) && !appliesObject(change)) ending.add(change);
    const mayFail = () => [...ending].some((one) => getHost(one) === host && isLost(one));
    if (isWaiting) return [];
    const deletesHandler = ending.has(change) && isNull(change.after);
    if (!deletesHandler && !mayFail()) return [];
    isWaiting = true;
    await waitForOtherPlans();
    isWaiting = false;
    const lost = [...ending].filter(isLost);
    for (const handler of lost) ending.delete(handler);
    return lost.map(lostRunError);
  };
}

const getHost = memoize((change: Change) => findDeclaredRoute(change.type, getHandlerObject(change)));

const listWithdrawnClaims = memoize((change: Change) =>
  isEnabledObject(change.after) ? [] : toRemoval(change).stored,
);

const toStep = memoize((change: Change) => toModelStep(change));

/**
 * Returns a key that the instances of a handler on all hosts share. If another instance stays, a deletion means that its
 * host has left the circuit. That does not hold in a module with `for_each`, whose keys can differ between hosts.
 */
function identifyHandler(change: Change): string | undefined {
  const object = getHandlerObject(change);
  const restart = getRestart(change);
  if (restart && isDelegated(object)) return `${restart.serviceKey} ${getHost(change)}`;
  return getRestoreName(object)?.match(/^[^[]*$/)?.[0];
}

/** Checks whether another change on the host of a handler performs the same or a stronger action on its service. */
function isCovered(handler: Change, local: readonly Change[]): boolean {
  const { serviceKey, isRestart } = getRestart(handler)!;
  return local.some((other) => {
    if (other.decision.action === "update" || !appliesObject(other)) return false;
    const restart = getRestart(other);
    if (restart === undefined || restart.serviceKey !== serviceKey) return false;
    return restart.isRestart || !isRestart;
  });
}

function getRestart(change: Change) {
  const kind = kinds.get(change.type);
  // The condition is missing while the name of the service is unknown.
  if (kind?.role !== "action" || getFinalRunNeed(change) === undefined) return undefined;
  return kind.restarts?.(toObjectRequest(kind, plainObject(getHandlerObject(change))));
}

function lostRunError(handler: Change): Diagnostic {
  const { serviceKey, isRestart } = getRestart(handler)!;
  const isRemoved = isNull(handler.after);
  const change = isRemoved
    ? "removes the handler"
    : "disables the handler and one of several steps for the service";
  const remedy = isRemoved
    ? 'Keep the handler for one more apply, in which you remove only its steps or set when = false on its module. Alternatively, run "conn3x apply" without -engine.'
    : 'Run "conn3x apply -engine=tofu" (or -engine=terraform) instead.';
  return errorDiagnostic(
    "handler-not-run",
    `Cannot ${isRestart ? "restart" : "reload"} ${serviceKey} after a removal`,
    `This plan ${change} on ${describeStoredHost(handler.before)}, together with a step that notifies the handler. The engine cannot run the handler in that case, so the service would keep the removed configuration. ${remedy}`,
  );
}
