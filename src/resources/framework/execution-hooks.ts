/** @module The `execution` hooks of a step definition, which prefetch content, batch operations and interpret their results. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Script } from "../../host/shell/script.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { ReturnedValues, ValidateRequest } from "./common-definition.ts";
import type { ReadResult } from "./fact-query.ts";
import type { StoredInputs } from "./local-file.ts";
import type { CommandResponse, Operation } from "./operation.ts";
import type { RequiredStart } from "./service-restart.ts";
import type { BatchStep, PreparedBatchStep } from "./step-batch.ts";
import type { Desired, Planned, Stored } from "./typed-settings.ts";

/** The input of {@link ExecutionHooks.prefetch}. */
export interface PrefetchRequest<S, F = unknown> {
  readonly desired: Desired<S>;
  readonly facts: F;
  /** An empty private directory on the host. Conn3x removes it after the step. */
  readonly directory: string;
  /** Whether earlier steps have yet to run. They may provide a prerequisite, such as a program, or change the content. */
  readonly followsChanges: boolean;
  /** Whether the object stays, and is only prefetched because a replacement reads it. It may already have its content. */
  readonly isUpdate: boolean;
}

/** The input of {@link BatchHooks.predict}. */
export interface BatchPredictRequest<S, F> {
  readonly step: BatchStep<F, Stored<S>>;
  /** Checks whether a setting of the step is externally managed. */
  readonly isIgnored: (name: keyof S & string) => boolean;
  /** The earlier steps in the batch that change the host, in order. They may have other resource types. */
  readonly earlier: readonly PreparedBatchStep[];
  /** The steps in `earlier` that have the same resource type as this step. */
  readonly earlierOfKind: readonly PreparedBatchStep<F, Stored<S>>[];
}

/**
 * Hooks for applying consecutive steps as one batch, which saves SSH round trips. The host is read once, before the
 * batch starts. A batch can also consist of removals, so
 * `predict` must go by the operations of the earlier steps.
 */
export interface BatchHooks<S, F> {
  /**
   * Returns the step's batch group, such as `files`. Adjacent steps in the same group are applied together. Returns
   * undefined if the step cannot be batched.
   */
  readonly group: (request: ValidateRequest<S> & { readonly isRemoval?: boolean }) => string | undefined;
  /**
   * Checks whether only the instances of this step may share its batches. The next step then waits until the step has
   * ended on all hosts.
   */
  readonly isExclusive?: (request: ValidateRequest<S>) => boolean;
  /** Predicts the read result after the earlier steps have run, or returns undefined if the host must be read again. */
  readonly predict: (request: BatchPredictRequest<S, F>) => ReadResult<F> | undefined;
  /**
   * Returns operations that do the work of all these steps at once. If the hook or its result is undefined, the operations
   * of each step run in order.
   */
  readonly merge?: (request: {
    readonly steps: readonly PreparedBatchStep<F, Stored<S>>[];
    /** The directory of {@link ExecutionHooks.prefetchInBackground}, if there is one. */
    readonly prefetched?: string | undefined;
  }) => readonly Operation[] | undefined;
  /**
   * Whether `merge` also accepts removals, whose `desired` has the stored settings. Otherwise, a kind with that hook
   * removes its objects one at a time.
   */
  readonly mergesRemovals?: true;
  /**
   * Whether concurrent requests are batched even if they would not wait for the same lock. That is worthwhile if `merge`
   * saves work on the host.
   */
  readonly spansLocks?: true;
}

/** The input of {@link ExecutionHooks.result}. */
export interface ResultRequest<S> {
  /** The settings that were applied. An externally managed setting is null or has its default value. */
  readonly settings: Stored<S>;
  /** The prior state, or undefined if this apply created the object. */
  readonly prior: Stored<S> | undefined;
  /** The responses to the operations that ran, in order. */
  readonly responses: readonly CommandResponse[];
  /** The causes of an update. */
  readonly changing?: ChangeContext | undefined;
}

/** The result of an apply that cannot be read back from the host. */
export interface ApplyResult<S, N extends string = never> {
  /** Computed attributes that cannot be read back from the host, such as the output of a command. */
  readonly attributes: ReturnedValues<S, N>;
  /**
   * Whether the apply changed the host. If false, the step's `revision` attribute, which triggers handlers, stays the
   * same.
   */
  readonly changed: boolean;
}

/** A read-only script that runs on a host at the end of the apply, after all handlers. */
export interface FinalCheck {
  readonly script: Script;
  /** Returns the warnings. It is called once, with the standard output of all checks that share this function. */
  readonly report: (
    results: readonly { readonly host: string; readonly output: string }[],
  ) => readonly Diagnostic[];
}

/** The hooks that control how the operations of an apply are batched and how their results are interpreted. */
export interface ExecutionHooks<S, F, A, N extends string = never> {
  readonly batch?: BatchHooks<S, F>;
  /**
   * Returns the operations that fetch and verify the content of a replacement before the old object is deleted (rule X14).
   * If they leave an entry named `content` in the directory, `apply` receives its path. Only the embedded engine calls it.
   */
  readonly prefetch?: (request: PrefetchRequest<S, F | A>) => readonly Operation[];
  /**
   * Returns a script that fetches the content of later steps while earlier steps run (rule X14), or undefined if there is none.
   * Its result is ignored. It runs in a private directory, and must exit soon after a file named `stopped` appears there.
   * `apply` receives the path of that directory, and must check that it still belongs to the effective user.
   *
   * @param groups the steps of one host in order, grouped with their direct neighbours
   * @internal
   */
  readonly prefetchInBackground?: (groups: readonly (readonly Desired<S>[])[]) => Script | undefined;
  /**
   * Returns the operations that verify the content that earlier steps have prefetched for the paths that a replacement reads.
   * Unlike {@link prefetch}, it is also called if settings are unknown. Those are null.
   *
   * @param directories the prefetch directories on the host, by the ID of their object
   * @internal
   */
  readonly verifyInputs?: (
    request: PrefetchRequest<S, F | A>,
    directories: ReadonlyMap<string, string>,
  ) => readonly Operation[];
  /** Derives the computed attributes, and whether the host changed, from the responses to the operations. */
  readonly result?: (request: ResultRequest<S>) => ApplyResult<S, N>;
  /**
   * Returns the names of a run and of this host in it, if the instance has to run together with those of other hosts.
   * @internal
   */
  readonly sharedRun?: (
    settings: Planned<S>,
  ) => { readonly run: unknown; readonly host: unknown } | undefined;
  /**
   * Returns the stored hashes of the files that the settings with `localInputs` name.
   * @internal
   */
  readonly storedInputs?: (prior: Stored<S>) => StoredInputs;
  /**
   * Returns the check that a successful step requests, if any. Only the embedded engine runs it, and not in shards.
   * @internal
   */
  readonly finalCheck?: (request: {
    readonly settings: Stored<S>;
    readonly facts: F;
    readonly changed: boolean;
  }) => FinalCheck | undefined;
  /** Returns the service that this apply started, if any, so that a handler can skip a redundant restart. */
  readonly started?: (request: {
    readonly settings: Stored<S>;
    readonly prior: Stored<S> | undefined;
    readonly before: F | A;
    readonly after: F;
  }) => RequiredStart | undefined;
  /**
   * Explains why the object is still not in the desired state after a successful apply. Returns complete sentences for
   * the error message, or undefined if the cause is unknown.
   */
  readonly explainMismatch?: (request: {
    readonly settings: Stored<S>;
    readonly after: ReadResult<F>;
    /** Whether the values on the host may be former secrets, which the explanation must not show. */
    readonly hidesValues: boolean;
  }) => string | undefined;
}
