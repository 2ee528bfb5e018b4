/** @module Builds the context of a stage from the results of earlier stages, earlier attempts and other shards. */

import type { AppliedInstance } from "../../core/index.ts";
import { type ApplyContext, type ApplyOptions, failInstance } from "../../engine/apply/apply-context.ts";
import { buildApplyRequest, resolveCurrentSelf } from "../../engine/apply/apply-instance.ts";
import { type ApplyTask, listEarlyDeletions } from "../../engine/apply/apply-task.ts";
import { computeFinalPlan } from "../../engine/apply/apply-time-plan.ts";
import { createApplyContext } from "../../engine/apply/create-apply-context.ts";
import type { ChangePhase, ShardApply } from "../../engine/apply/shard-apply.ts";
import { indexByResource } from "../../engine/plan/change-reasons.ts";
import { markedObject, objectName, type PlannedInstance } from "../../engine/plan/planned-instance.ts";
import { isSharedCleanupStep } from "../../engine/procedure/maintenance-windows.ts";
import { getEmptyResult } from "../../engine/procedure/procedure-run.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { isUnknown } from "../../values/value.ts";
import { decodeStored, toAppliedInstance, toForeignInstance } from "./foreign-instance.ts";
import { failInterruptedChange, findRepeatableChanges } from "./interrupted-changes.ts";
import type { ShardImports } from "./shard-imports.ts";
import type { StageCheckpoint, StageEffects } from "./stage-checkpoint.ts";
import type { StageJournal } from "./stage-journal.ts";
import { getStageKey, type StageSchedule } from "./stage-schedule.ts";

/** The position of a stage in its run, with the results of the earlier stages. */
export interface StagePosition {
  readonly stage: number;
  readonly schedule: StageSchedule;
  readonly checkpoint: StageCheckpoint;
  /** The effects of the other shards. Their failures and values count only from the next stage on. */
  readonly foreignEffects: readonly StageEffects[];
  /** The value of `timestamp()`. */
  readonly applyTime: Date;
}

/** Creates the context in which a stage continues the apply of a shard. No host is contacted. */
export function resumeApply(
  options: Omit<ApplyOptions, "shard">,
  position: StagePosition,
  imports: ShardImports,
  journal: StageJournal,
): ApplyContext {
  const { stage, schedule, checkpoint, applyTime } = position;
  const { decided, loaded, store } = options;
  const foreignEffects = position.foreignEffects.filter((effects) => effects.stage < stage);
  const foreignValues = new Map(
    foreignEffects.flatMap(({ values }) => values).map((one) => [one.address, one.value]),
  );
  const isProcedure = loaded.configuration.procedure !== undefined;
  imports.readValue = (change) => {
    const { address, decision, after } = change;
    const value = decision.action === "none" && !isUnknown(after) ? after : foreignValues.get(address);
    return value ?? (isProcedure ? loadEmptyResult(toForeignInstance(change, loaded)) : undefined);
  };
  const changing = decided.others.filter(({ decision }) => decision.action !== "none");
  const getStage = (instance: PlannedInstance) =>
    schedule.stageOf.get(getStageKey(schedule, instance, "apply")) ?? stage;
  const isPast = (instance: PlannedInstance) => getStage(instance) < stage || shard.hasEnded(instance);
  /** In a procedure, later steps can refer to a step that has failed or did not run. */
  const loadEmptyResult = (instance: PlannedInstance | undefined) =>
    isProcedure &&
    instance?.loaded?.resource.origin !== undefined &&
    (isPast(instance) || isSharedCleanupStep(instance))
      ? getEmptyResult(instance)
      : undefined;
  const loadApplied = (instance: PlannedInstance | undefined) => {
    if (instance === undefined || context.failureTracker.isFailedOrSkipped(instance)) return undefined;
    const stored = isPast(instance) ? store.state.get(instance.resource, instance.key) : undefined;
    return stored && decodeStored(options, instance.resource, instance.type.name, stored);
  };
  const byResource = indexByResource(changing);
  const shard: ShardApply = {
    ownsHost: (host) => imports.ownsHost(host),
    readForeign: (resource, key) => imports.readForeign(resource, key),
    applyTime,
    members: schedule.members,
    deleteDependencies: schedule.deleteDependencies,
    foreignSteps: imports.importNotifiers(decided.others, loaded),
    hasPlannedChanges: (resource) =>
      [...schedule.stageOf.keys()].some((key) => key.startsWith("apply ") && key.endsWith(` ${resource}`)),
    loadApplied(resource, key) {
      const instance = byResource.get(resource)?.get(key);
      const applied = loadApplied(instance);
      return applied ? markedObject(applied.type, applied.object, applied.marks) : loadEmptyResult(instance);
    },
    track: (instance, phase, progress) => journal.track(instance, phase, progress),
    hasEnded: (instance) => journal.getProgress(instance, "apply") === "ended",
    repeated: findRepeatableChanges(options, journal),
    abandon: (instance) => failInterruptedChange(context, instance, "apply"),
  };
  const context = createApplyContext({ ...options, store: withJournal(store, journal), shard });
  restoreResults(context, position, foreignEffects, journal);
  for (const instance of [...decided.deletes, ...changing]) {
    const hasBegun = (phase: ChangePhase) =>
      (schedule.stageOf.get(getStageKey(schedule, instance, phase)) ?? stage) < stage ||
      journal.getProgress(instance, phase) !== undefined;
    if (hasBegun("destroy") || hasBegun("apply")) context.freezes?.start(instance);
  }
  const hosts = new Set(changing.filter((one) => getStage(one) >= stage).map(({ subject }) => subject.host));
  for (const { subject } of decided.deletes) hosts.add(subject.host);
  const applied = changing
    .flatMap((instance) => (hosts.has(instance.subject.host) && loadApplied(instance)) || [])
    .map(toAppliedInstance);
  // Shards that change the same machine take turns, so the current stage of the others is complete or has not started.
  const visiting = [...checkpoint.effects, ...position.foreignEffects].flatMap((effects) => effects.applied);
  options.provider.resumeApply?.(
    checkpoint.memory,
    [...visiting, ...applied],
    // The steps that notify a shared handler change its target without this provider's knowledge.
    journal.list("operations").length > 0 || shard.foreignSteps.length > 0,
    listRemoved(context, position, journal),
  );
  return context;
}

/** Passes the handlers of earlier stages to the provider, if `tasks` delete a deposed object on their host (rule C28). */
export async function recallHandlers(context: ApplyContext, tasks: readonly ApplyTask[]): Promise<void> {
  const { decided, shard, scopes, provider } = context;
  const hosts = new Set(
    tasks.flatMap((task) => (task.taskType === "destroy_deposed" ? [task.instance.subject.host] : [])),
  );
  const handlers = decided.others.filter(
    ({ subject, resource, key }) =>
      subject.role === "handler" && hosts.has(subject.host) && shard!.loadApplied(resource, key),
  );
  await Promise.all(
    handlers.map(async (handler) => {
      const final = await computeFinalPlan(handler, resolveCurrentSelf(context, handler), scopes, provider);
      if (final.kind === "plan") provider.recallHandler?.(buildApplyRequest(context, handler, final.plan));
      else failInstance(context, handler, final.diagnostics);
    }),
  );
}

/** Returns the prior states of the objects that earlier stages and attempts have deleted. */
function listRemoved(
  { decided, loaded, failureTracker }: ApplyContext,
  { stage, schedule }: StagePosition,
  journal: StageJournal,
): readonly AppliedInstance[] {
  return listEarlyDeletions({ ...decided, loaded }).flatMap((instance) => {
    const { existing, decision } = instance;
    const hasEnded =
      (schedule.stageOf.get(getStageKey(schedule, instance, "destroy")) ?? stage) < stage ||
      journal.getProgress(instance, "destroy") === "ended";
    if (existing === undefined || !hasEnded || failureTracker.isFailedOrSkipped(instance)) return [];
    return decision.keeps !== undefined || decided.forgotten.has(objectName(instance))
      ? []
      : toAppliedInstance(existing);
  });
}

/** Makes the tasks wait for the notes whenever they wait for the state, and stop when the lease is lost. */
const withJournal = (store: StateStore, journal: StageJournal): StateStore =>
  new Proxy(store, {
    get(target, name: keyof StateStore) {
      if (name === "durable") return () => journal.durable();
      if (name === "problem") return journal.problem;
      const member = target[name];
      return typeof member === "function" ? member.bind(target) : member;
    },
  });

function restoreResults(
  context: ApplyContext,
  { stage, schedule, checkpoint }: StagePosition,
  foreignEffects: readonly StageEffects[],
  journal: StageJournal,
): void {
  const { failureTracker, values, idleRevisions, deposedKeys, decided } = context;
  const attempted = {
    stage,
    failures: journal.list("failures"),
    idleRevisions: journal.list("idleRevisions"),
  };
  // Each shard decides whether a rollout goes on. They agree because they count the failures of the same stages.
  const timeline = [
    ...schedule.batchStarts.filter((start) => start.stage <= stage),
    ...checkpoint.effects,
    ...foreignEffects,
    attempted,
  ];
  for (const entry of timeline.sort((a, b) => a.stage - b.stage)) {
    if ("batch" in entry) failureTracker.admitBatch(schedule.hostSchedules.get(entry.circuit)!, entry.batch);
    else {
      for (const failure of entry.failures) failureTracker.replay(failure);
      for (const revision of entry.idleRevisions) idleRevisions.add(revision);
    }
  }
  for (const { resource, key, value } of [
    ...checkpoint.effects.flatMap((one) => one.values),
    ...journal.list("values"),
  ])
    values.set(resource, key, value);
  const deposed = new Map([...checkpoint.deposedKeys, ...journal.list("deposedKeys")]);
  if (deposed.size === 0) return;
  for (const instance of decided.others)
    if (deposed.has(instance.subject.address))
      deposedKeys.set(instance, deposed.get(instance.subject.address)!);
}
