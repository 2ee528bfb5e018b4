/** @module The progress that a shard carries from one stage to the next. */

import type { AppliedInstance, ApplyMemory } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { OutcomeLogEntry } from "../../engine/apply/apply-outcome-collector.ts";
import type { FailureLogEntry } from "../../engine/apply/failure-tracker.ts";
import type { ApplyOutcome } from "../../engine/apply-outcome.ts";
import type { ProcedureLogEntry } from "../../engine/procedure/procedure-run.ts";
import type { SshdChanges } from "../../host/ssh/index.ts";
import type { InstanceKey } from "../../values/address.ts";
import type { Value } from "../../values/value.ts";

/** The results of one stage of one shard that affect other shards, or the shard's own later stages. */
export interface StageEffects {
  readonly stage: number;
  readonly failures: readonly FailureLogEntry[];
  /** The marked values that other shards need, or that are not in the state, such as those of data sources. */
  readonly values: readonly InstanceValue[];
  /** See `ApplyContext.idleRevisions`. */
  readonly idleRevisions: readonly unknown[];
  /** The addresses of the started steps that may notify a shared handler. */
  readonly notifiers: readonly string[];
  /** The instances that have been applied on machines that several shards may change. */
  readonly applied: readonly AppliedInstance[];
  /** The part of {@link StageCheckpoint.procedure} that this stage has added and that other shards need. */
  readonly procedure: readonly ProcedureLogEntry[];
  /** The ports and host keys that later logins must use. It is absent if the stage has changed none. */
  readonly sshdChanges?: SshdChanges;
}

export interface InstanceValue {
  readonly resource: string;
  readonly key: InstanceKey;
  readonly address: string;
  readonly value: Value;
}

/** The progress of a shard after a stage. It includes the results of all earlier stages. */
export interface StageCheckpoint extends Pick<ApplyOutcome, "unrecordedHandlers" | "confirmed"> {
  /** The last stage that the shard has finished. */
  readonly stage: number;
  /** Whether that stage could not start, so that the run must stop. The outcome contains the error. */
  readonly isFatal: boolean;
  /** Whether the run was cancelled before that stage ended, so that tasks may have been skipped. */
  readonly wasCancelled?: true;
  /** The effects of the stages that had any, in order. */
  readonly effects: readonly StageEffects[];
  readonly outcome: readonly OutcomeLogEntry[];
  /** The deposed keys of the completed create-before-destroy replacements, by address. */
  readonly deposedKeys: ReadonlyMap<string, string>;
  /** The log of the shard's `ProcedureRun`. It is empty in other runs. */
  readonly procedure: readonly ProcedureLogEntry[];
  readonly memory: ApplyMemory | undefined;
  readonly outputs: ApplyOutcome["outputs"];
}

/** The checkpoint of a shard that has not started. */
export const initialCheckpoint: StageCheckpoint = {
  stage: -1,
  isFatal: false,
  effects: [],
  outcome: [],
  deposedKeys: new Map(),
  procedure: [],
  memory: undefined,
  outputs: new Map(),
};

/** Returns the checkpoint of a shard whose next stage cannot start. */
export const withFatalErrors = (
  checkpoint: StageCheckpoint,
  errors: readonly Diagnostic[],
): StageCheckpoint => ({
  ...checkpoint,
  isFatal: true,
  outcome: [
    ...checkpoint.outcome,
    ...errors.map((diagnostic) => ({ kind: "diagnostic", diagnostic }) as const),
  ],
});
