/**
 * @module Checks the shapes of the data that Temporal passes on. Anyone with access to Temporal can write this data, and a
 * string in place of a number could pass one comparison and fail the next.
 */
import { isJsonObject } from "../../values/json/json-tree.ts";
import type { ActivityName } from "../worker/process-messages.ts";
import type { RunMemo } from "./workflow-contract.ts";

type Shape = (value: unknown) => boolean;

const text: Shape = (value) => typeof value === "string";
const flag: Shape = (value) => typeof value === "boolean";
const count: Shape = (value) => Number.isSafeInteger(value) && (value as number) >= 0;

const oneOf =
  (...allowed: readonly unknown[]): Shape =>
  (value) =>
    allowed.includes(value);

const optional =
  (shape: Shape): Shape =>
  (value) =>
    value === undefined || shape(value);

const listOf =
  (shape: Shape): Shape =>
  (value) =>
    Array.isArray(value) && value.every((element) => shape(element));

/** Accepts further fields, which a later version may have added. */
const withFields =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (value) =>
    isJsonObject(value) && Object.entries(fields).every(([name, shape]) => shape(value[name]));

const withOnlyFields =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (value) =>
    withFields(fields)(value) && Object.keys(value as object).every((name) => Object.hasOwn(fields, name));

const run = withFields({ id: text, workspace: text, version: text, bundle: text, schedule: optional(text) });
const approval = withOnlyFields({ plan: text, stage: optional(count), signature: text });
const result = optional(oneOf("planned", "applied", "incomplete", "failed", "cancelled"));

const taskFields: Readonly<Record<ActivityName, Readonly<Record<string, Shape>>>> = {
  planShard: { shard: text, round: count },
  combinePlans: { round: count },
  verifyApproval: { approval },
  applyStage: { shard: text, stage: count, approval, isCancelled: optional(oneOf(true)) },
  releaseShard: { shard: text },
  releaseReservation: { shard: text },
  finishRun: { approval, result },
  reportRun: { event: oneOf("failed", "expired", "awaiting_approval") },
  startCheck: { due: optional(count) },
  checkShard: { shard: text, round: count },
  combineChecks: { round: count },
  finishCheck: { failures: listOf(listOf(text)) },
};

/** Checks whether the argument of an activity has exactly the fields and types that its workflow sends. */
export const isActivityTask = (name: ActivityName, task: unknown): boolean =>
  withOnlyFields({ run, ...taskFields[name] })(task);

const status = withFields({
  phase: oneOf("planning", "awaiting_approval", "applying", "finished"),
  plan: optional(text),
  stages: optional(count),
  completedStages: count,
  result,
  isPaused: optional(flag),
  isCancelled: optional(flag),
  isExpired: optional(flag),
  failure: optional(
    withFields({ code: text, worker: optional(text), version: optional(text), key: optional(text) }),
  ),
});

export const isRunMemo = withFields({
  run,
  operation: oneOf("plan", "apply"),
  command: optional(text),
  zones: listOf(text),
  startTime: (value) => typeof value === "string" && !Number.isNaN(Date.parse(value)),
  status: optional(status),
}) as (memo: unknown) => memo is RunMemo;
