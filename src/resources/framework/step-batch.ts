/**
 * @module Types for applying consecutive steps as a batch, which saves SSH round trips. The host is read only once,
 * before the batch starts, so each resource type must predict how earlier steps affect the object that it manages.
 */
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ReadResult } from "./fact-query.ts";
import type { Operation } from "./operation.ts";

/** A step in a batch whose object has been read from the host. */
export interface BatchStep<F = unknown, O = PlainObject> {
  /** The step's resource type, such as `conn3x_file`. */
  readonly type: string;
  /** The name of the step, which all instances of a loop share. */
  readonly name?: string | undefined;
  /** The lock key that prevents concurrent changes to the same object. For a file, this is the path. */
  readonly key: string;
  readonly desired: O;
  readonly found: ReadResult<F>;
  /** Whether the object is being removed. `desired` then has the stored settings. */
  readonly isRemoval?: boolean;
}

/** A step in a batch, together with the operations that will apply it on the host. */
export interface PreparedBatchStep<F = unknown, O = PlainObject> extends BatchStep<F, O> {
  readonly operations: readonly Operation[];
}

/** Returns the canonical form of a step's lock key on the host, such as a path with its symbolic links resolved. */
export const resolveLockKey = ({ key, found }: BatchStep<unknown, unknown>): string =>
  removeExtraSlashes(found.realNames?.[key] ?? key);

/**
 * Returns the batch hooks of a kind whose objects do not affect each other. A step that needs the object of an earlier
 * step finds it missing, which ends the batch.
 *
 * @param group the batch group, which no other kind may use
 * @param identify returns equal strings for two steps that may manage the same object
 */
export const independentBatch = <O>(group: string, identify: (settings: O) => string) => ({
  group: (): string => group,
  predict: <F>({
    step: { desired, found },
    earlierOfKind,
  }: {
    readonly step: BatchStep<F, O>;
    readonly earlierOfKind: readonly BatchStep<unknown, O>[];
  }): ReadResult<F> | undefined =>
    found.state === "present" && earlierOfKind.every((other) => identify(other.desired) !== identify(desired))
      ? found
      : undefined,
});
