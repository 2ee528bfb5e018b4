/**
 * @module Applies one step or several adjacent steps on one host. It takes their locks, saves the data for crash recovery
 * and builds the responses. A strategy decides how the host is changed in between.
 */

import { settle, unwrapSettled } from "../concurrency.ts";
import { adoptHold } from "../network/adopt-hold.ts";
import { takeOverDirectory } from "../ownership/hand-over.ts";
import type { ApplyResponse, SaveConfirmation, StepBatchListener } from "../provider.ts";
import { recordLeftVersions, savesFiles } from "../restore/index.ts";
import { withStepLocks } from "./apply-lock.ts";
import { failureResponse } from "./apply-response.ts";
import type { ConvergeResult } from "./converge.ts";
import type { DecodedStep } from "./decoded-step.ts";
import { removePrefetched } from "./prefetch-directory.ts";
import type { StartedStep } from "./started-step.ts";
import { buildStepFailure } from "./step-failure.ts";
import { reportBegin } from "./step-private-data.ts";
import { buildStepResponse } from "./step-response.ts";

/** Receives the outcome of the next step, which is undefined if the step was not started. */
export type OutcomeReporter = (outcome: PromiseSettledResult<ConvergeResult> | undefined) => Promise<void>;

/** A way to change the host: one step, a guarded change, a pipeline or a transaction. */
export interface StepStrategy {
  /** The leading steps that the strategy applies. */
  readonly steps: readonly StartedStep[];
  /** Changes the host and reports each step in order. If it throws before the first report, all steps fail. */
  apply(report: OutcomeReporter): Promise<void>;
}

/** Returns a listener for a caller that keeps no journal of its own. */
export const createListener = (
  onEnded: (response: ApplyResponse | undefined) => void,
): StepBatchListener => ({
  async begin(_, reportBegins) {
    reportBegins?.();
    return true;
  },
  ended: (_, response) => onEnded(response),
});

/**
 * Applies steps that have the same session, and passes their responses to the listener.
 *
 * @param prepare reads the host and returns the strategy, or undefined to apply nothing. If it throws, the first step fails.
 */
export function executeSteps(
  steps: readonly DecodedStep[],
  prepare: () => Promise<StepStrategy | undefined>,
  listener: StepBatchListener,
): Promise<void> {
  const first = steps[0]!;
  const locked = steps.map((step) => [step, step.desired, step.listClaims()] as const);
  const prepareHost = async () => {
    const strategy = await prepare();
    await adoptHold(first.context, first.session);
    return strategy;
  };
  return withStepLocks(locked, async () => {
    const prepared = await settle(prepareHost());
    if (prepared.status === "fulfilled") {
      if (prepared.value === undefined) return;
      return applyStrategy(prepared.value, listener);
    }
    if (await listener.begin(1)) listener.ended(0, await buildStepFailure(first, prepared.reason));
    await removePrefetched(first);
  });
}

async function applyStrategy({ steps, apply }: StepStrategy, listener: StepBatchListener): Promise<void> {
  const saving: SaveConfirmation[] = [];
  const reportBegins = (): void => {
    saving.push(...steps.flatMap((step) => reportBegin(step) ?? []));
  };
  if (!(await listener.begin(steps.length, reportBegins))) return;
  const unsaved = await saving.at(-1)?.();
  if (unsaved !== undefined) {
    for (const [i, { request }] of steps.entries()) listener.ended(i, failureResponse(request, unsaved));
    return;
  }
  let next = 0;
  let ended: Promise<void> = Promise.resolve();
  const report: OutcomeReporter = async (outcome) => {
    const index = next;
    next++;
    const step = steps[index]!;
    const finishing = Promise.all([outcome ? finishStep(step, outcome) : skipStep(step), ended]);
    ended = finishing.then(([response]) => listener.ended(index, response));
    // A step that saves its file records its result on the host, so such steps are finished concurrently.
    if (savesFiles(step.kind, step.request.planned)) ended.catch(() => undefined);
    else await ended;
  };
  const applied = await settle(apply(report));
  if (applied.status === "rejected") {
    // A later error is a bug. The remaining steps may still be running, so the caller must keep their journal entries.
    if (next > 0) throw applied.reason;
    while (next < steps.length) await report(applied);
  }
  await ended;
}

/** Releases the files that a batch has saved for a step that it has not applied. */
const skipStep = (step: StartedStep): Promise<undefined> => recordLeftVersions(step).then(() => undefined);

async function finishStep(
  step: StartedStep,
  outcome: PromiseSettledResult<ConvergeResult>,
): Promise<ApplyResponse> {
  try {
    const response = await buildStepResponse(step, unwrapSettled(outcome));
    await takeOverDirectory(step);
    return response;
  } catch (error) {
    await recordLeftVersions(step, error);
    return await buildStepFailure(step, error);
  } finally {
    await removePrefetched(step);
  }
}
