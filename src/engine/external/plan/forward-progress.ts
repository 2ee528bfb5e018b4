/**
 * @module Converts the progress that the provider reports into events. Requests to the provider do not include the
 * resource address, so a request is matched with the running instances by its attribute values.
 */

import type { ApplyRequest } from "../../../core/index.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import { createProgressReporter, type EventSink, type EventSubject, isResultEvent } from "../../event.ts";
import type { PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { canBecome } from "./sensitive-instances.ts";

/**
 * Sends the provider's progress reports to `events`. A report is dropped if several running instances match its request.
 *
 * @param changes the planned changes by address
 * @returns a listener that must receive all events of the apply, from which it tracks the running instances
 */
export function forwardProgress(
  changes: ReadonlyMap<string, PlannedChange>,
  log: Pick<ProviderSideChannel, "onProgress">,
  events: EventSink,
): EventSink {
  const running = new Map<string, EventSubject>();
  const subjects = new WeakMap<ApplyRequest, EventSubject>();
  const findSubject = (request: ApplyRequest): EventSubject | undefined => {
    const found = [...running.values()].filter(({ address }) => isRequestFor(request, changes.get(address)));
    return found.length === 1 ? found[0] : undefined;
  };
  log.onProgress((request, progress) => {
    const subject = subjects.get(request) ?? findSubject(request);
    if (subject === undefined) return;
    subjects.set(request, subject);
    createProgressReporter(events, subject)(progress);
  });
  return (event) => {
    if (event.kind === "apply_start") running.set(event.subject.address, event.subject);
    else if (isResultEvent(event)) running.delete(event.subject.address);
  };
}

function isRequestFor({ type, prior, planned }: ApplyRequest, change: PlannedChange | undefined): boolean {
  if (change?.type !== type) return false;
  return isNull(prior)
    ? canBecome(unmarkDeep(change.after).value, planned)
    : canBecome(unmarkDeep(change.before).value, prior);
}
