/**
 * @module Applies several steps as one transaction, such as a single package installation or one unconfirmed change. If
 * the transaction fails, the remaining steps are retried one at a time to find the step that caused the failure.
 */

import { HostError } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import {
  type ConvergeResult,
  decideOperations,
  readAfterApply,
  readBeforeApply,
  verifiedResult,
} from "../apply/converge.ts";
import type { OutcomeReporter } from "../apply/execute-steps.ts";
import { getPrefetchDirectory } from "../apply/prefetch-directory.ts";
import { changeHost } from "../change/change-host.ts";
import type { ChangeProgress } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { mergePendingCopies } from "../copies/pending-copies.ts";
import { mergeGuardedChanges } from "../guards/find-guarded-change.ts";
import { forgetGuardedPaths } from "../guards/guarded-paths.ts";
import { hasOwnRollback } from "../guards/kind-safeguards.ts";
import { protectChange } from "../guards/protect-change.ts";
import { convergeOrDeferStart } from "../handlers/deferred-start.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { InstanceFailure } from "../provider-context.ts";
import { saveOldVersions } from "../restore/index.ts";
import type { BatchedStep, BatchMember } from "./batchable-steps.ts";
import { withStepDefaults } from "./predict-in-batch.ts";

/** Returns the operations of one transaction for the changing steps of a batch, or undefined if they need none. */
export function mergeOperations(changing: readonly BatchMember[]): readonly Operation[] | undefined {
  if (changing.length === 0) return undefined;
  if (changing[0]!.guarded) return changing.flatMap(({ operations }) => operations);
  const { work, isRemoval } = changing[0]!;
  return work.kind.execution!.batch!.merge?.({
    steps: changing.map((member) => withStepDefaults(work.kind, member)),
    prefetched: isRemoval ? undefined : getPrefetchDirectory(work),
  });
}

/**
 * Applies several steps as one transaction, such as a single `apt-get install`, and reports each step's outcome in
 * order. At least two of the steps must have changes to make.
 *
 * @param merged the result of {@link mergeOperations}
 */
export async function applyAsTransaction(
  members: readonly BatchedStep[],
  merged: readonly Operation[],
  report: OutcomeReporter,
): Promise<void> {
  const changing = members.filter(({ operations }) => operations.length > 0);
  // If either of these requests throws, all steps fail. Reporting them as not started would lose their handlers.
  const { failure } = await performMerged(changing, merged);
  const read = await Promise.all(members.map(({ work, desired }) => readAfterApply(work, desired)));
  const remaining = await Promise.all(
    members.map(({ work }, i) =>
      decideOperations(work, read[i]!, []).then(
        ({ operations }) => operations.length,
        () => Infinity,
      ),
    ),
  );
  const done = members.map((member, i) =>
    remaining[i] === 0 ? resultIfVerified(member, read[i]!, changing.length) : undefined,
  );
  // The package manager can fail even though every step reached its desired state, for example because of an unrelated
  // broken package. Report that error on the first step with changes, as if it had been applied alone.
  const unexplained = done.includes(undefined) ? undefined : failure;
  let hasFailed = false;
  for (const [i, member] of members.entries()) {
    const isStarted = !failure || remaining[i]! < member.operations.length;
    const outcome = await finishMember(member, done[i], { isStarted, unexplained, hasFailed });
    hasFailed ||= outcome?.status !== "fulfilled";
    await report(outcome);
  }
}

/**
 * Returns the outcome of one step of a transaction, or undefined if it counts as not started. A step without a verified
 * result (`value`) is applied alone. `hasFailed` is true if an earlier step has not succeeded.
 */
async function finishMember(
  { work, operations, guarded }: BatchedStep,
  value: ConvergeResult | undefined,
  {
    isStarted,
    unexplained,
    hasFailed,
  }: { isStarted: boolean; unexplained?: Error | undefined; hasFailed: boolean },
): Promise<Parameters<OutcomeReporter>[0]> {
  const hasChanges = operations.length > 0;
  // After a failed rollback, the host's timer may still revert every guarded step.
  const sharesFailure = hasChanges && (guarded !== undefined || !hasFailed);
  if (unexplained && sharesFailure) return { status: "rejected", reason: unexplained };
  if (value) return hasChanges || !hasFailed ? { status: "fulfilled", value } : undefined;
  const isStopping = hasFailed || work.context.stopping.aborted;
  // A step that the transaction has partly applied cannot be reported as not started.
  const isPartlyApplied = hasChanges && isStarted;
  if (isStopping && !isPartlyApplied) return undefined;
  return settle(readBeforeApply(work).then((found) => convergeOrDeferStart(work, found)));
}

interface MergedResult {
  readonly responses?: readonly CommandResponse[];
  /** The error of an operation that has failed on the host, or of a rollback. */
  readonly failure?: Error;
  /** The first operation that has not succeeded, if any script has begun. */
  readonly failed?: Operation | undefined;
}

/** Runs the merged operations of several steps or removals. */
export async function performMerged(
  members: readonly BatchMember[],
  operations: readonly Operation[],
): Promise<MergedResult> {
  const steps = members.map(({ work }) => work);
  const first = steps[0]!;
  await waitForEarlierCommands(first.session, operations, first.progress);
  const progress: ChangeProgress = {
    ...first.progress,
    hidesOutput: steps.some((step) => step.progress.hidesOutput),
    pendingCopies: mergePendingCopies(steps.map((step) => step.progress.pendingCopies)),
    note(warning, cause?: Operation) {
      const owner = members.find((member) => cause && member.operations.includes(cause));
      (owner?.work ?? first).progress.note?.(warning);
    },
  };
  const guarded = members.flatMap((member) => member.guarded ?? []);
  let isRolledBack = false;
  try {
    const responses = await changeHost(steps, async (writer) => {
      await saveOldVersions(members);
      const modify = () => performOperations(writer, operations, progress);
      return guarded.length === 0
        ? modify()
        : protectChange({ ...first, progress }, mergeGuardedChanges(guarded), modify);
    });
    return { responses };
  } catch (error) {
    const isRefused = error instanceof HostError && ["write", "invalid"].includes(error.code);
    if (!(error instanceof InstanceFailure || isRefused)) throw error;
    isRolledBack = progress.done === 0 && (guarded.length > 0 || hasOwnRollback(first.kind));
    return { failure: error, failed: progress.beganScript ? operations[progress.done] : undefined };
  } finally {
    if (!isRolledBack) for (const step of steps) step.progress.done++;
    if (operations.some((one) => one.do === "trial")) forgetGuardedPaths(first.context, first.session);
  }
}

/** Returns the result of a step that needs no further operation, or undefined if it fails its verification. */
function resultIfVerified(
  { work, desired, operations }: BatchedStep,
  after: ReadResult<unknown>,
  transactionSize: number,
): ConvergeResult | undefined {
  try {
    return {
      ...verifiedResult(work, desired, [], after),
      idle: operations.length === 0 ? "up_to_date" : undefined,
      transactionSize,
    };
  } catch {
    return undefined;
  }
}
