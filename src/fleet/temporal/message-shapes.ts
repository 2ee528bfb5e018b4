/**
 * @module Checks the shapes of the data that Temporal passes on. Anyone with access to Temporal can write this data, and a
 * string in place of a number could pass one comparison and fail the next.
 */
import * as v from "valibot";
import { count, type Infer, listOf, openEnum, timestamp } from "../../values/json/json-schemas.ts";
import {
  approvalSchema as approval,
  runReferenceSchema as run,
  runEventSchema,
  runStatusSchema,
  shardTaskSchema,
  stageTaskSchema,
} from "../run/protocol.ts";
import type { Activities, ActivityName } from "../worker/process-messages.ts";

const taskSchemas: { readonly [Name in ActivityName]: v.GenericSchema<Parameters<Activities[Name]>[0]> } = {
  planShard: v.strictObject({ ...shardTaskSchema.entries, round: count }),
  combinePlans: v.strictObject({ run, round: count }),
  verifyApproval: v.strictObject({ run, approval }),
  applyStage: stageTaskSchema,
  releaseShard: shardTaskSchema,
  releaseReservation: shardTaskSchema,
  finishRun: v.strictObject({ run, approval, result: runStatusSchema.entries.result }),
  reportRun: v.strictObject({ run, event: runEventSchema }),
  startCheck: v.strictObject({ run, due: v.exactOptional(count) }),
  checkShard: v.strictObject({ ...shardTaskSchema.entries, round: count }),
  combineChecks: v.strictObject({ run, round: count }),
  finishCheck: v.strictObject({ run, failures: listOf(v.strictTuple([v.string(), v.string()])) }),
};

/** Checks whether the argument of an activity has exactly the fields and types that its workflow sends. */
export const isActivityTask = (name: ActivityName, task: unknown): boolean => v.is(taskSchemas[name], task);

/** Describes a failed activity without its message, which can contain values. */
export type WorkerFailure = Infer<typeof failureSchema>;
const failureSchema = v.object({
  /** The code of the diagnostic. */
  code: v.string(),
  /** The identity of the worker, as `PID@HOST`. It is missing if the activity has timed out. */
  worker: v.exactOptional(v.string()),
  /** The worker's version of Conn3x. */
  version: v.exactOptional(v.string()),
  /** The key of the object in the backend that contains the diagnostic, if the worker could store it. */
  key: v.exactOptional(v.string()),
});

export type WorkflowStatus = Infer<typeof statusSchema>;
const statusSchema = v.object({
  ...runStatusSchema.entries,
  isPaused: v.exactOptional(v.boolean()),
  isCancelled: v.exactOptional(v.boolean()),
  /** Whether the run has ended because it was not approved in time. */
  isExpired: v.exactOptional(v.boolean()),
  /** The failure that has ended the run. */
  failure: v.exactOptional(failureSchema),
});

/** The memo of a workflow. Clients can read it without a worker. */
export type RunMemo = Infer<typeof memoSchema>;
const memoSchema = v.object({
  run,
  operation: v.picklist(["plan", "apply"]),
  /** The command that has started the run, if it is not the operation. */
  command: v.exactOptional(openEnum<"drift" | "destroy" | "refresh">()),
  /** The zones of the shards. */
  zones: listOf(v.string()),
  /** The start of the run in RFC 3339 format. A continue-as-new resets Temporal's own start time. */
  startTime: timestamp,
  status: v.exactOptional(statusSchema),
});

/** Accepts further fields, which a later version may have added. */
export const isRunMemo = (memo: unknown): memo is RunMemo => v.is(memoSchema, memo);
