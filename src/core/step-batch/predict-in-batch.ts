/** @module Passes the steps of a batch to the batch hooks of their kind. */
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { createIsIgnored, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { BatchStep, PreparedBatchStep } from "../../resources/framework/step-batch.ts";

/** Predicts what a step would read after the earlier steps of its batch. Returns undefined if the host must be read again. */
export const predictInBatch = (
  kind: StepKind,
  step: BatchStep,
  earlier: readonly PreparedBatchStep[],
): ReadResult<unknown> | undefined =>
  kind.execution!.batch!.predict({
    step: withStepDefaults(kind, step),
    isIgnored: createIsIgnored(step.desired),
    earlier,
    // Computed lazily, because a batch can have hundreds of steps and most resource types never use this list.
    get earlierOfKind() {
      return earlier.filter(({ type }) => type === kind.type).map((other) => withStepDefaults(kind, other));
    },
  });

/** Returns a step of a batch as the hooks of its kind receive it. */
export const withStepDefaults = <T extends BatchStep>(kind: StepKind, step: T): T => ({
  ...step,
  desired: withDefaults(kind, step.desired),
});
