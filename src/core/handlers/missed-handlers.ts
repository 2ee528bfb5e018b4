/** @module Warns about the final runs (rule C22) that OpenTofu or Terraform cannot perform. */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { groupBy } from "../../values/group-by.ts";
import { appliesObject, findHost } from "../forecast/instance-transition.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { Change } from "../review/change.ts";
import type { Verdict } from "../review/verdict.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import {
  endsHandler,
  getFinalRunNeed,
  getHandlerObject,
  isSuppressed,
  removesStep,
  skipFinalRun,
} from "./final-runs.ts";
import { createMissedCommandCheck, type MissedRemoval } from "./missed-commands.ts";

/**
 * Withdraws the final runs of deleted handlers, because these engines delete a handler before the steps that notify it.
 *
 * @param verdicts the verdicts for `changes`, which are updated
 * @returns a warning for each service that no other handler restarts or reloads
 */
export function withdrawFinalRuns(
  changes: readonly Change[],
  verdicts: Map<Change, Verdict>,
): readonly Diagnostic[] {
  const deleted = [...verdicts].filter(
    ([change, { decision }]) => decideHandlerRun({ ...change, decision }).moment === "after_steps",
  );
  if (deleted.length === 0) return [];
  const running = groupBy(
    changes.filter((change) => appliesObject(change) && change.decision.action !== "update"),
    getServiceOnHost,
  );
  return deleted.flatMap(([handler]) => {
    const isCovered = running
      .get(getServiceOnHost(handler))
      ?.some((other) => getRestart(other)!.isRestart || !getRestart(handler)!.isRestart);
    const runEvidence = isCovered ? undefined : skipFinalRun("this engine deletes it before its steps");
    verdicts.set(handler, { decision: { ...handler.decision, runEvidence } });
    const remedy =
      "Instead of applying this plan, apply without -engine, or keep the handler for one more apply in which you remove its steps or disable its module. Otherwise, perform the action yourself after the apply.";
    return isCovered ? [] : missedHandlerWarning(handler, remedy);
  });
}

/**
 * Returns a function to call for each change that the provider plans in a direct run. A handler is reported once both
 * its own change and the removal that notifies it have been seen.
 */
export function createMissedHandlerCheck(): (change: Change) => readonly Diagnostic[] {
  const removed = new Map<unknown, Change>();
  const waiting = new Map<unknown, Change[]>();
  const reported = new Set<string | undefined>();
  const checkCommands = createMissedCommandCheck();
  const report = (handler: Change): readonly Diagnostic[] => {
    if (!missesFinalRun(handler) || reported.has(getServiceOnHost(handler))) return [];
    reported.add(getServiceOnHost(handler));
    const remedy =
      'If the service stays on the host, run "conn3x apply" instead, or perform the action yourself after the apply.';
    return [missedHandlerWarning(handler, remedy)];
  };
  const pairUp = (change: Change): readonly MissedRemoval[] => {
    if (removesStep(change)) {
      removed.set(getOwnerRevision(change.before), change);
      return waiting.get(getOwnerRevision(change.before))?.map((handler) => [handler, change]) ?? [];
    }
    const triggers = endsHandler(change) ? listTriggers(change.before) : [];
    for (const revision of triggers) waiting.set(revision, [...(waiting.get(revision) ?? []), change]);
    return triggers.filter((one) => removed.has(one)).map((one) => [change, removed.get(one)!]);
  };
  return (change) => {
    const pairs = pairUp(change);
    const pending = endsHandler(change) && isMarkedAsPending(change.before) ? report(change) : [];
    return [...pending, ...pairs.flatMap(([handler]) => report(handler)), ...checkCommands(change, pairs)];
  };
}

const missesFinalRun = (handler: Change): boolean =>
  decideHandlerRun(handler).outcome === "skipped" &&
  !isSuppressed(handler.after) &&
  getFinalRunNeed(handler) !== undefined;

function getRestart(change: Change) {
  const kind = kinds.get(change.type);
  if (kind?.role !== "action") return undefined;
  return kind.restarts?.(toObjectRequest(kind, plainObject(getHandlerObject(change))));
}

function getServiceOnHost(change: Change): string | undefined {
  const restart = getRestart(change);
  return restart && `${restart.serviceKey} ${findHost(change.type, getHandlerObject(change))}`;
}

/** The summary names the service, because OpenTofu and Terraform collapse warnings with the same summary. */
function missedHandlerWarning(handler: Change, remedy: string): Diagnostic {
  const { serviceKey, isRestart } = getRestart(handler)!;
  const { host } = handler.subject;
  return warningDiagnostic(
    "handler-not-run",
    `Handler will not ${isRestart ? "restart" : "reload"} ${serviceKey}`,
    `The handler is removed or disabled together with a step that notifies it, and this engine cannot run it. If the service is running, it keeps the removed configuration. ${remedy}`,
    host === undefined ? {} : { host },
  );
}
