/**
 * @module Applies one stage of one shard. It runs the same tasks as an ordinary apply, in a context that has been restored
 * from the earlier stages. A repeated attempt continues where the previous one stopped.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ApplyContext } from "../../engine/apply/apply-context.ts";
import { summarizeOutcome } from "../../engine/apply/apply-outcome-collector.ts";
import { findUnrecordedHandlers, retryFailedReads } from "../../engine/apply/apply-plan.ts";
import type { ApplyTask, ApplyTaskGroup } from "../../engine/apply/apply-task.ts";
import { hostBatchKey } from "../../engine/apply/create-apply-context.ts";
import { createDurableEvents } from "../../engine/apply/durable-events.ts";
import { reportOutdatedReads } from "../../engine/apply/outdated-reads.ts";
import { blockChangedHosts, runTasks } from "../../engine/apply/run-tasks.ts";
import { withForeignSteps } from "../../engine/apply/shard-apply.ts";
import { storeFinalResults, storeRefreshed } from "../../engine/apply/store-results.ts";
import { buildTaskGroups } from "../../engine/apply/task-groups.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import { ownsInstance } from "../../engine/evaluate/resources/shard-boundary.ts";
import type { EventSink } from "../../engine/event.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import type { Plan } from "../../engine/plan.ts";
import { stalePlanError } from "../../engine/saved/provider-recording.ts";
import { type StateBackend, throwBackendError } from "../../engine/state/state-backend.ts";
import { outputValues } from "../../engine/state/stored-object.ts";
import { decodeStored, listInstanceMachines, toAppliedInstance } from "./foreign-instance.ts";
import { failInterruptedChanges } from "./interrupted-changes.ts";
import { openShardStore } from "./plan-shard.ts";
import { ProcedureStage, type ProcedureStageOptions, selectSharedEntries } from "./procedure-stage.ts";
import { replayShardPlan } from "./replay-shard-plan.ts";
import { recallHandlers, resumeApply, type StagePosition } from "./resume-apply.ts";
import { ShardImports } from "./shard-imports.ts";
import type { ShardRecording } from "./shard-plan.ts";
import type { ShardRunOptions } from "./shard-run-options.ts";
import { listSourceFiles } from "./source-files.ts";
import { type StageCheckpoint, type StageEffects, withFatalErrors } from "./stage-checkpoint.ts";
import { getNotePrefix, isNoteAfter, readValue, StageJournal } from "./stage-journal.ts";
import { getStageKey, getTaskPhase, getTaskStageKey } from "./stage-schedule.ts";

export interface ApplyStageOptions extends ShardRunOptions, StagePosition {
  readonly shard: string;
  /** The shard's state, or the scratch state of a procedure. The caller must hold the shard's lease. */
  readonly backend: StateBackend;
  /** Is aborted when the lease has expired. */
  readonly lost: AbortSignal;
  readonly recording: ShardRecording;
  /** The shard's part of the plan that the user has seen. */
  readonly approved: Plan;
  readonly parallelism: number;
  /** Lets running operations finish, and skips the remaining ones. */
  readonly signal: AbortSignal | undefined;
  /** Set if the run is a procedure. */
  readonly procedure: ProcedureStageOptions | undefined;
  /** Stores the new checkpoint durably. The notes in the journal are removed afterwards. */
  readonly saveCheckpoint: (checkpoint: StageCheckpoint) => Promise<void>;
}

/**
 * Applies a stage, unless the checkpoint shows that it has been applied. Failures on hosts are part of the result.
 *
 * @throws BackendError if the state cannot be read or saved. Another attempt then continues the stage.
 */
export async function applyStage(options: ApplyStageOptions): Promise<StageCheckpoint> {
  const { run, stage, checkpoint: previous, recording, saveCheckpoint } = options;
  const problems = new DiagnosticCollector();
  const prefix = getNotePrefix(run, stage);
  // This may be the attempt of a worker that was paused, while a later stage is waiting for its own next attempt.
  const store = await openShardStore(options, problems, (note) => isNoteAfter(note, run, previous.stage));
  if (previous.stage >= stage) return previous;
  if (previous.stage < 0 && store?.notes.length === 0 && store.identity.hash !== recording.identity.hash)
    problems.report(
      stalePlanError(`The state of shard ${options.shard} has changed since the plan was created.`),
    );
  const imports = new ShardImports(options.hosts, options.imports, options.runCache);
  const replayed = problems.failed ? undefined : await replayShardPlan(options, imports, problems);
  if (store === undefined || replayed === undefined) {
    const stopped = withFatalErrors(
      previous,
      problems.all.filter(({ severity }) => severity === "error"),
    );
    await saveCheckpoint(stopped);
    return stopped;
  }
  const { provider, sessions } = options.connections;
  for (const { sshdChanges } of [...options.foreignEffects, ...previous.effects].sort(
    (a, b) => a.stage - b.stage,
  ))
    if (sshdChanges !== undefined) sessions.restoreSshdChanges?.(sshdChanges);
  const { parallelism, signal, schedule, includesFrozen } = options;
  const journal = new StageJournal(
    store,
    options.lost,
    prefix,
    listSourceFiles(options.project.configuration),
  );
  sessions.restoreSshdChanges?.(journal.sshdChanges);
  const procedure =
    options.procedure && new ProcedureStage(options.procedure, replayed.decided.others, options, journal);
  let emit: EventSink = () => {};
  const context = resumeApply(
    {
      loaded: replayed.loaded,
      decided: { ...replayed.decided, hostSchedules: schedule.hostSchedules },
      events: (event) => emit(event),
      ...{ provider, store, parallelism, signal, includesFrozen },
      ...procedure?.run.hooks,
    },
    options,
    imports,
    journal,
  );
  // After a failed write, the apply reports its remaining tasks as skipped, although the next attempt runs them.
  const events = createDurableEvents(context.store, (event) => journal.problem ?? options.events(event));
  emit = (event) => {
    journal.recordEvent(event);
    events.emit(event);
  };
  await options.eventLog?.restore(journal.restoreEvents(context.decided));
  const stop = () => provider.stop();
  signal?.addEventListener("abort", stop);
  const checkpoint = await runStage(context, options, journal, procedure).finally(() =>
    signal?.removeEventListener("abort", stop),
  );
  await journal.durable();
  await events.finish();
  try {
    throwIfDefined(journal.problem);
    // The summary and the history are built from the events, and the checkpoint ends the chance to restore them.
    await options.eventLog?.flush();
    await saveCheckpoint(checkpoint);
  } catch (error) {
    await store.close();
    throw error;
  }
  store.clearNotes();
  throwIfDefined((await store.close()).find(({ severity }) => severity === "error"));
  return checkpoint;
}

function throwIfDefined(error: Diagnostic | undefined): void {
  if (error !== undefined) throwBackendError(error);
}

async function runStage(
  context: ApplyContext,
  options: ApplyStageOptions,
  journal: StageJournal,
  procedure: ProcedureStage | undefined,
): Promise<StageCheckpoint> {
  const { stage, schedule, checkpoint: previous } = options;
  const { decided, store } = context;
  journal.observe(
    context,
    ({ resource, loaded }) =>
      schedule.exported.has(resource) || loaded?.resource.origin?.ignoreErrors !== undefined,
    () => options.connections.sessions.listSshdChanges?.(),
    procedure?.run.log,
  );
  await prepareStage(context, options, journal);
  failInterruptedChanges(context, journal);
  await procedure?.run.recover(context);
  const groups = selectTasks(context, options, journal);
  await recallHandlers(
    context,
    groups.flatMap(({ tasks }) => tasks),
  );
  await runTasks(context, groups);
  await procedure?.finish(context);
  const isLast = schedule.lastStageOf.get(options.shard) === stage;
  if (isLast) {
    await reportOutdatedReads(context);
    await storeFinalResults(context);
  }
  const isReadNow = (instance: PlannedInstance) =>
    schedule.stageOf.get(getStageKey(schedule, instance, "apply")) === stage;
  journal.write(
    decided.reads.flatMap(({ instance }) => (isReadNow(instance) ? readValue(context, instance) : [])),
  );
  const outcome = [...previous.outcome, ...journal.list("outcome")];
  const outputs = outputValues(store.state.outputs);
  const summary = summarizeOutcome(outcome, outputs);
  const { confirmed, diagnostics } = isLast ? await retryFailedReads(summary, context) : summary;
  for (const diagnostic of diagnostics.slice(summary.diagnostics.length))
    outcome.push({ kind: "diagnostic", diagnostic });
  return {
    stage,
    isFatal: false,
    ...(options.signal?.aborted && { wasCancelled: true }),
    effects: [...previous.effects, ...collectEffects(context, options, journal)],
    outcome,
    deposedKeys: new Map([...previous.deposedKeys, ...journal.list("deposedKeys")]),
    procedure: [...previous.procedure, ...journal.list("procedure")],
    memory: isLast ? undefined : context.provider.saveApplyMemory?.(),
    outputs,
    ...(confirmed && { confirmed }),
    ...findUnrecordedHandlers(context),
  };
}

/** Saves the refresh and checks the hosts of the batches that have started, unless an earlier attempt has done that. */
async function prepareStage(
  context: ApplyContext,
  options: ApplyStageOptions,
  journal: StageJournal,
): Promise<void> {
  const { stage, schedule, checkpoint: previous, foreignEffects } = options;
  const reached = new Set(journal.list("milestones"));
  const isSincePrevious = (other: { readonly stage: number }) =>
    other.stage >= previous.stage && other.stage < stage;
  if (!reached.has("prepared")) {
    journal.reach("opened");
    if (previous.stage < 0) storeRefreshed(context);
    const started = new Set(foreignEffects.filter(isSincePrevious).flatMap(({ notifiers }) => notifiers));
    for (const step of context.shard!.foreignSteps)
      if (started.has(step.subject.address)) context.invalidation.begin(step);
    journal.reach("prepared");
  }
  if (reached.has("checked")) return;
  const batches = schedule.batchStarts
    .filter((start) => start.stage > previous.stage && start.stage <= stage)
    .filter(({ circuit }) => !context.failureTracker.isStopped(circuit))
    .map(({ circuit, batch }) => hostBatchKey(circuit, batch));
  if (previous.stage < 0) batches.unshift(hostBatchKey(undefined, 0));
  await Promise.all(batches.map((batch) => blockChangedHosts(context, batch)));
  journal.reach("checked");
}

/** Returns the shard's task graph without the tasks of other stages and those that an earlier attempt has finished. */
function selectTasks(
  context: ApplyContext,
  options: ApplyStageOptions,
  journal: StageJournal,
): readonly ApplyTaskGroup[] {
  const { stage, schedule } = options;
  const isInStage = (key: string): boolean => {
    if (!schedule.stageOf.has(key)) throw new Error(`The schedule has no stage for ${key}`);
    return schedule.stageOf.get(key) === stage;
  };
  // A shard deletes every obsolete instance in its state. The key of a removed shared handler names another shard's host.
  const deletions = new Set(context.decided.deletes);
  const isOwn = (instance: PlannedInstance) =>
    deletions.has(instance) || ownsInstance(context.shard!, instance.subject);
  const isPending = (task: ApplyTask): boolean =>
    task.taskType !== "start_host_batch" &&
    isOwn(task.instance) &&
    isInStage(getTaskStageKey(schedule, task)) &&
    journal.getProgress(task.instance, getTaskPhase(task)) !== "ended";
  const groups = buildTaskGroups({
    ...context.decided,
    ...withForeignSteps(context),
    loaded: context.loaded,
    hostSchedules: listOwnSchedules(context),
    familyOf: options.procedure ? undefined : context.provider.stepBatches?.familyOf,
    appliesNow: (instance) =>
      instance.subject.isShared === true || isPending({ taskType: "apply", instance }),
  });
  return groups.map((group) => ({ ...group, tasks: group.tasks.filter(isPending) }));
}

/** Omits the hosts of other shards, because `order = "host"` has task groups for every host. */
function listOwnSchedules({ decided, shard }: ApplyContext): ApplyContext["decided"]["hostSchedules"] {
  if (shard!.ownsHost(undefined)) return decided.hostSchedules;
  return new Map(
    [...decided.hostSchedules].map(([circuit, schedule]) => [
      circuit,
      { ...schedule, batchOf: new Map([...schedule.batchOf].filter(([host]) => shard!.ownsHost(host))) },
    ]),
  );
}

function collectEffects(
  context: ApplyContext,
  options: ApplyStageOptions,
  journal: StageJournal,
): readonly StageEffects[] {
  const { stage, schedule } = options;
  const { decided, store } = context;
  const isVisited = (instance: PlannedInstance) =>
    listInstanceMachines(instance).some((machine) => schedule.visitedMachines.has(machine));
  const applied = (schedule.visitedMachines.size === 0 ? [] : decided.others)
    .filter((instance) => journal.getProgress(instance, "apply") === "ended" && isVisited(instance))
    .flatMap(({ resource, key, type }) => {
      const stored = store.state.get(resource, key);
      return (stored && decodeStored(context, resource, type.name, stored)) ?? [];
    });
  // The deletion of a deposed object follows the handler, so it must not make the handler pending again.
  const hasStarted = (instance: PlannedInstance) =>
    (["destroy", "apply"] as const).some((phase) => journal.getProgress(instance, phase) === "ended");
  const exported = decided.others.filter(({ resource }) => schedule.exported.has(resource));
  const lists = {
    applied: applied.map(toAppliedInstance),
    failures: journal.list("failures"),
    values: journal.list("values"),
    idleRevisions: journal.list("idleRevisions"),
    procedure: selectSharedEntries(journal.list("procedure"), schedule),
    notifiers: (schedule.exported.size === 0 ? [] : [...decided.deletes, ...exported])
      .filter(hasStarted)
      .map(({ subject }) => subject.address),
  };
  const { sshdChanges } = journal;
  if (sshdChanges.size > 0) return [{ stage, ...lists, sshdChanges }];
  return Object.values(lists).some(({ length }) => length > 0) ? [{ stage, ...lists }] : [];
}
