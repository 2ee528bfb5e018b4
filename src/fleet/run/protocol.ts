/**
 * @module The messages between the orchestrator of a run, its activities and its clients. Temporal stores all of them
 * in clear text, so they contain only IDs, counts, digests and signatures. Everything else is in the state backend.
 * The workflow imports only the types of this file.
 */
import * as v from "valibot";
import { count, type Infer } from "../../values/json/json-schemas.ts";
import type { ShardReference } from "../shard.ts";

/** Identifies a run and its inputs. */
export type RunReference = Infer<typeof runReferenceSchema>;
export const runReferenceSchema = v.object({
  id: v.string(),
  workspace: v.string(),
  /** The version of Conn3x that started the run. */
  version: v.string(),
  /** The digest of the signed bundle. It is empty in a run with `-local`. */
  bundle: v.string(),
  /** The name of the schedule, if the run is one of its drift checks. */
  schedule: v.exactOptional(v.string()),
});

/** The argument of the orchestrator. */
export interface RunInput {
  readonly run: RunReference;
  readonly operation: "plan" | "apply";
  readonly shards: readonly ShardReference[];
  /** The zone whose workers combine the plans. */
  readonly coordinatingZone: string;
}

/** Permits the workers to apply a plan. */
export type Approval = Infer<typeof approvalSchema>;
export const approvalSchema = v.strictObject({
  /** The digest of the combined plan. */
  plan: v.string(),
  /** The stage from which the approval applies, if it is a further approval after a canary batch. */
  stage: v.exactOptional(count),
  /** The signature over the run, the digest and the stage. It is empty in a run with `-local`. */
  signature: v.string(),
});

export type ShardTask = Infer<typeof shardTaskSchema>;
export const shardTaskSchema = v.strictObject({ run: runReferenceSchema, shard: v.string() });

export type StageTask = Infer<typeof stageTaskSchema>;
export const stageTaskSchema = v.strictObject({
  ...shardTaskSchema.entries,
  stage: count,
  approval: approvalSchema,
  /** Set if the run has been cancelled, so that only the `finally` steps of a procedure start. */
  isCancelled: v.exactOptional(v.literal(true)),
});

/**
 * The work that the orchestrator delegates. Each activity can be repeated safely. It resolves even if planning or
 * applying fails, and stores the diagnostics in the backend. It rejects if it should be retried, for example because
 * the backend is unavailable.
 */
export interface RunActivities {
  /** Plans one shard and stores the plan. */
  planShard(task: ShardTask & { readonly round: number }): Promise<ShardPlanResult>;
  /** Combines the plans of all shards and divides their changes into stages. */
  combinePlans(task: { readonly run: RunReference; readonly round: number }): Promise<CombinedPlanResult>;
  /** Applies the changes of one shard in one stage. */
  applyStage(task: StageTask): Promise<StageResult>;
  /** Ends the reservation of a shard. It is called for every shard, however the run ends. */
  releaseShard(task: ShardTask): Promise<void>;
}

export interface ShardPlanResult {
  /** With `incomplete`, the plan needs values from other shards and must be repeated in the next round. */
  readonly status: "planned" | "incomplete" | "failed";
}

export type CombinedPlanResult =
  | { readonly status: "planned"; readonly digest: string; readonly stages: readonly StageSummary[] }
  | { readonly status: "incomplete" | "failed" };

/** A part of an apply that needs no coordination between shards. Stages run one after another. */
export interface StageSummary {
  /** The indexes in {@link RunInput.shards} of the shards that have work. */
  readonly shards: readonly number[];
  /** Whether the shards must run one at a time, because they may change the same machine. */
  readonly isExclusive?: true;
  /** Whether the stage follows a canary batch, and needs a further approval. The first stage never does. */
  readonly needsApproval?: true;
  /** If the stage with this index has started, a cancelled procedure still needs this stage for its `finally` steps. */
  readonly cleanupFrom?: number;
  /** The pauses before the rollout batches that start with this stage. */
  readonly pauses?: readonly RolloutPause[];
}

export interface RolloutPause {
  /** The index of the circuit in {@link StageResult.failedHosts}. */
  readonly rollout: number;
  /** The pause is omitted if more hosts have failed, because the rollout then stops. */
  readonly maxFailures: number;
  readonly milliseconds: number;
}

export interface StageResult {
  /** Whether the whole run must stop, for example because the shard's state has changed since the plan. */
  readonly isFatal: boolean;
  /** For each rollout, the number of the shard's hosts that have failed in this or an earlier stage. */
  readonly failedHosts: readonly number[];
  /** Set if a change of the shard has failed or was not applied, in this or an earlier stage. */
  readonly isIncomplete?: true;
}

/** The progress of a run. */
export type RunStatus = Infer<typeof runStatusSchema>;
export const runStatusSchema = v.object({
  /** While the run awaits an approval, `completedStages` is the stage that needs it. */
  phase: v.picklist(["planning", "awaiting_approval", "applying", "finished"]),
  /** The digest of the combined plan, once it exists. */
  plan: v.exactOptional(v.string()),
  /** The number of stages, once the plan exists. */
  stages: v.exactOptional(count),
  completedStages: count,
  /** How the run ended. With `incomplete`, all stages have run, but some changes have failed or were not applied. */
  result: v.exactOptional(v.picklist(["planned", "applied", "incomplete", "failed", "cancelled"])),
});

/** The events of a run that the webhook receives. */
export type RunEvent = v.InferOutput<typeof runEventSchema>;
export const runEventSchema = v.picklist(["failed", "expired", "awaiting_approval"]);

/** The data from which an apply can continue between two stages. */
export interface RunProgress {
  readonly approval: Approval;
  readonly stages: readonly StageSummary[];
  readonly completedStages: number;
  /** The latest result of each shard, with the shard's index in {@link RunInput.shards}. */
  readonly results: readonly (readonly [number, StageResult])[];
}

/** The services that the orchestrator needs. A Temporal workflow provides them, and so does the CLI with `-local`. */
export interface RunEnvironment {
  /** Returns the activities that run on the workers of a zone. They reject only once their retries are exhausted. */
  activities(zone: string): RunActivities;
  /** Resolves with an approval for the plan with this digest, or with undefined if the run is cancelled. */
  waitForApproval(plan: string): Promise<Approval | undefined>;
  /** Waits for as long as the run is paused, and resolves with false if it has been cancelled. */
  mayContinue(): Promise<boolean>;
  /** Waits for a number of milliseconds, or until the run is cancelled. */
  sleep(milliseconds: number): Promise<void>;
  report(status: RunStatus): void;
  /** Is called between two stages. It never resolves if the environment continues the run elsewhere. */
  checkpoint?(progress: RunProgress): Promise<void>;
}
