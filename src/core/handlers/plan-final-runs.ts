/**
 * @module Plans the final runs of handlers under OpenTofu and Terraform, which delete a handler before the steps that notify
 * it (rule C22). `postponed-final-runs.ts` carries them out.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import {
  type PlannedFinalRun,
  type RunEvidence,
  withRunEvidence,
} from "../../revision/handlers/run-evidence.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { isNull, type Value } from "../../values/value.ts";
import { appliesObject } from "../forecast/instance-transition.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { Change } from "../review/change.ts";
import type { Verdict } from "../review/verdict.ts";
import { ChangeIndex, getHost, getRestart } from "./change-index.ts";
import {
  endsHandler,
  getFinalRunNeed,
  getHandlerObject,
  mayHaveFinalRun,
  removesStep,
} from "./final-runs.ts";

/**
 * Adds the steps that each deleted handler with a final run awaits. The run is withdrawn if another handler restarts or
 * reloads the service.
 *
 * @param verdicts the verdicts for `changes`, which are updated
 */
export function reviewFinalRuns(changes: readonly Change[], verdicts: Map<Change, Verdict>): void {
  const deleted = [...verdicts].filter(
    ([change, { decision }]) => decideHandlerRun({ ...change, decision }).moment === "after_steps",
  );
  if (deleted.length === 0) return;
  const index = new ChangeIndex();
  for (const change of changes) if (!change.outside) index.add({ ...change, ...verdicts.get(change) });
  for (const [handler, { decision }] of deleted) {
    const withdrawn = { ...decision, runEvidence: undefined };
    if (index.isCovered(handler)) verdicts.set(handler, { decision: withdrawn });
    else if (index.listForeignRemovals(handler).length > 0)
      verdicts.set(handler, { decision: withdrawn, errors: [lostRunError(handler)] });
    else
      verdicts.set(handler, { decision: withRunEvidence(decision, { awaited: index.listAwaited(handler) }) });
  }
}

/** The additions to the plan of one instance in a direct run. */
interface FinalRunFindings {
  /** The findings to pass to the apply of the instance. Only a deletion has any. */
  readonly finalRuns: readonly PlannedFinalRun[];
  /** Set if the instance is a deleted handler that runs. */
  readonly evidence?: RunEvidence | undefined;
  /** The other deleted handlers that run, if their own plans came too early to show that. */
  readonly lateRuns?: readonly Change[];
  readonly errors: readonly Diagnostic[];
}

/** Each waiting plan occupies one of the engine's ten parallel operations, and the deletions of steps may take five. */
const maxWaits = 4;

/**
 * Returns a function to call for each change that the provider plans in a direct run.
 *
 * The engine plans deletions in no particular order. One handler of each service therefore waits for the other plans, and
 * passes on the findings for all handlers. The removal of a step that is planned later passes on its own, so a pause that
 * comes too early can repeat a run, but cannot lose it.
 *
 * @param waitForOtherPlans resolves once the engine has stopped sending requests
 * @param isHostListed see `createListedHostCheck`
 */
export function createFinalRunPlanner(
  waitForOtherPlans: () => Promise<void>,
  isHostListed: (ssh: Value | undefined) => boolean | undefined,
): (change: Change) => Promise<FinalRunFindings> {
  const index = new ChangeIndex();
  const ending = new Set<Change>();
  /** The deleted handlers, by each revision in their triggers. */
  const notified = new Map<unknown, Change[]>();
  /** The services of the handlers that stay. For a handler with `run_on`, the host is appended. */
  const configured = new Set<string | undefined>();
  const waiting = new Set<string | undefined>();
  /** The deleted handlers whose plans have ended without showing a run. */
  const unannounced = new Set<Change>();

  /** Checks whether the host of a deleted instance has left the configuration. Without evidence, it has not. */
  const isHostRemoved = (deleted: Change, handler: Change): boolean => {
    if (index.listOnHost(deleted).some((one) => !isNull(one.after))) return false;
    const isListed = isHostListed(getSshBlock(deleted.before));
    if (isListed !== undefined) return !isListed;
    return isDelegated(handler.before) || configured.has(identifyHandler(handler));
  };
  const mustRun = (handler: Change): boolean => {
    const { before, after } = handler;
    const removals = index.listNotifiers(handler).filter(removesStep);
    if (!isMarkedAsPending(before) && removals.length === 0) return false;
    if (isNull(after) && isHostRemoved(removals[0] ?? handler, handler)) return false;
    return !index.isCovered(handler) && !index.losesService(handler);
  };
  const isLost = (handler: Change): boolean => {
    // The apply runs a disabled handler, unless it removes a step of the service. It does not see the steps that stay.
    if (!isNull(handler.after)) return index.withdrawsServiceStep(handler) && mustRun(handler);
    // If an instance with `run_on` stays on the same target, only a host has left its circuit.
    if (isDelegated(handler.before) && configured.has(identifyHandler(handler))) return false;
    return index.listForeignRemovals(handler).length > 0 && mustRun(handler);
  };
  const describe = (handler: Change): PlannedFinalRun => ({
    handler: String(getOwnerRevision(handler.before)),
    runs: index.listForeignRemovals(handler).length === 0 && mustRun(handler),
    awaited: index.listAwaited(handler),
    position: index.size,
  });
  const mayLoseRun = (change: Change): boolean =>
    ending.values().some((one) => getHost(one) === getHost(change) && isLost(one));

  const record = (change: Change): void => {
    index.add(change);
    if (!isNull(change.after)) configured.add(identifyHandler(change));
    if (!endsHandler(change) || !mayHaveFinalRun(change) || appliesObject(change)) return;
    ending.add(change);
    if (!isNull(change.after)) return;
    for (const revision of listTriggers(change.before)) notified.getOrInsert(revision, []).push(change);
  };
  const waitForErrors = async (service: string | undefined): Promise<readonly Diagnostic[]> => {
    waiting.add(service);
    await waitForOtherPlans();
    waiting.delete(service);
    const lost = [...ending].filter(isLost);
    for (const handler of lost) ending.delete(handler);
    return lost.map(lostRunError);
  };
  const planDeletedHandler = async (handler: Change): Promise<FinalRunFindings> => {
    const service = getRestart(handler)?.serviceKey;
    const waits = !waiting.has(service) && waiting.size < maxWaits;
    const errors = waits ? await waitForErrors(service) : [];
    const handlers = waits ? [...ending].filter(({ after }) => isNull(after)) : [handler];
    const evidence = describe(handler).runs ? findRunCondition(handler) : undefined;
    const late = handlers.filter((one) => unannounced.has(one) && describe(one).runs);
    for (const one of late) unannounced.delete(one);
    if (evidence === undefined) unannounced.add(handler);
    return { finalRuns: handlers.map(describe), evidence, lateRuns: late.map(withFinalRun), errors };
  };

  return async (change) => {
    record(change);
    if (isNull(change.after) && ending.has(change)) return planDeletedHandler(change);
    const errors = waiting.size === 0 && mayLoseRun(change) ? await waitForErrors(undefined) : [];
    if (!isNull(change.after) || !removesStep(change)) return { finalRuns: [], errors };
    const revision = String(getOwnerRevision(change.before));
    const handlers = notified.get(revision) ?? [];
    return { finalRuns: handlers.map((one) => ({ ...describe(one), awaited: [revision] })), errors };
  };
}

const findRunCondition = (handler: Change): RunEvidence => ({
  isFinal: true,
  obstacle: { cause: "unmet_need", reason: getFinalRunNeed(handler)!.reason, isCertain: false },
});

const withFinalRun = (handler: Change): Change => ({
  ...handler,
  decision: withRunEvidence(handler.decision, findRunCondition(handler)),
});

/** Returns a key that the instances of a service handler share, on all hosts or on one target of `run_on`. */
function identifyHandler(change: Change): string | undefined {
  const service = getRestart(change)?.serviceKey;
  return service && isDelegated(getHandlerObject(change)) ? `${service} ${getHost(change)}` : service;
}

function lostRunError(handler: Change): Diagnostic {
  const { serviceKey, isRestart } = getRestart(handler)!;
  const isRemoved = isNull(handler.after);
  const change = isRemoved
    ? "removes the handler"
    : "disables the handler and one of several steps for the service";
  const step = isRemoved
    ? "a step that notifies it from another host or as another user"
    : "a step that notifies it";
  const remedy = isRemoved
    ? 'Keep the handler for one more apply, in which you remove only its steps or set when = false on its module. Alternatively, run "conn3x apply" without -engine.'
    : 'Run "conn3x apply -engine=tofu" (or -engine=terraform) instead.';
  return errorDiagnostic(
    "handler-not-run",
    `Cannot ${isRestart ? "restart" : "reload"} ${serviceKey} after a removal`,
    `This plan ${change} on ${describeStoredHost(handler.before)}, together with ${step}. The engine cannot run the handler in that case, so the service would keep the removed configuration. ${remedy}`,
  );
}
