/**
 * @module Types for applying consecutive steps as a batch, which saves SSH round trips. The host is read only once,
 * before the batch starts, so each resource type must predict how earlier steps affect the object that it manages.
 */
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ReadResult } from "./fact-query.ts";
import type { Operation } from "./operation.ts";

/**
 * The hooks that a resource type provides so that consecutive steps can be applied as one batch. This is the untyped
 * form of `BatchHooks`.
 */
export interface UntypedStepBatchHooks<F> {
  /**
   * Returns the step's batch group, such as `files` or `packages`. Adjacent steps in the same group are applied
   * together. Returns undefined if the step cannot be batched.
   *
   * @param object the planned object, whose computed attributes may be unknown
   */
  readonly family: (object: PlainObject) => string | undefined;
  /**
   * Predicts the read result after the earlier steps have run. Returns undefined if the host must be read again.
   *
   * @param earlier the preceding steps of the batch that change the host, in order
   */
  readonly predict: (step: BatchStep<F>, earlier: readonly PreparedBatchStep[]) => ReadResult<F> | undefined;
  /** Returns combined operations for all of the steps. If unset, each step's operations are sent in order. */
  readonly merge?: (steps: readonly PreparedBatchStep<F>[]) => readonly Operation[];
}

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
