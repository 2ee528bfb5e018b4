/**
 * @module Types for applying consecutive steps as a batch, which saves SSH round trips. The host is read only once,
 * before the batch starts, so each resource type must predict how earlier steps affect the object that it manages.
 */
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ReadResult } from "./fact-query.ts";
import { withDefaults } from "./hook-requests.ts";
import type { StepKind } from "./kind.ts";
import type { Operation } from "./operation.ts";

/** A step in a batch whose object has been read from the host. */
export interface BatchStep<F = unknown, O = PlainObject> {
  /** The step's resource type, such as `conn3x_file`. */
  readonly type: string;
  /** The lock key that prevents concurrent changes to the same object. For a file, this is the path. */
  readonly key: string;
  readonly desired: O;
  readonly found: ReadResult<F>;
}

/** A step in a batch, together with the operations that will apply it on the host. */
export interface PreparedBatchStep<F = unknown, O = PlainObject> extends BatchStep<F, O> {
  readonly operations: readonly Operation[];
}

/** Returns the canonical form of a step's lock key on the host, such as a path with its symbolic links resolved. */
export const resolveLockKey = ({ key, found }: BatchStep<unknown, unknown>): string =>
  removeExtraSlashes(found.realNames?.[key] ?? key);

/** Predicts what a step would read after the earlier steps of its batch. Returns undefined if the host must be read again. */
export const predictInBatch = (
  kind: StepKind,
  step: BatchStep,
  earlier: readonly PreparedBatchStep[],
): ReadResult<unknown> | undefined =>
  kind.execution!.batch!.predict({
    step: withStepDefaults(kind, step),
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
