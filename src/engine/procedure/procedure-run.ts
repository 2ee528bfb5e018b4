/**
 * @module Decides which steps of a procedure run. The ordinary apply schedules the steps and host batches, but without a
 * prior state, it treats every instance as a creation.
 */

import type { ApplyResponse, Provider } from "../../core/index.ts";
import { performedNoOperation } from "../../revision/forecast.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { unknownValue, type Value } from "../../values/value.ts";
import { type ApplyContext, type ApplyOptions, skipIfBlocked } from "../apply/apply-context.ts";
import { applyInstance, buildApplyRequest, resolveCurrentSelf } from "../apply/apply-instance.ts";
import { type ApplyTimePlan, computeFinalPlan } from "../apply/apply-time-plan.ts";
import { type FailureLogEntry, FailureTracker } from "../apply/failure-tracker.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { configureProvider } from "../evaluate/resources/provider-config.ts";
import { getMaintenanceKey } from "../maintenance/hosts-in-maintenance.ts";
import { failedPreconditions } from "../plan/checks/instance-conditions.ts";
import { getRevision } from "../plan/idle-revisions.ts";
import { markedObject, type PlannedInstance } from "../plan/planned-instance.ts";
import { withUnknownsAsNull } from "../state/stored-object.ts";
import type { MaintenanceTracker } from "./maintenance-tracker.ts";
import {
  findMaintenanceWindows,
  getPhase,
  isSharedCleanupStep,
  type MaintenanceWindow,
} from "./maintenance-windows.ts";

/** The means to run the `finally` steps after the first Ctrl-C has stopped the provider of the run. */
export interface CleanupOptions {
  readonly createProvider: () => Provider;
  /** The signal that is aborted by the second Ctrl-C. */
  readonly signal: AbortSignal | undefined;
}

/** One event that later steps of a procedure depend on, as plain data. */
export type ProcedureLogEntry =
  | { readonly kind: "host_started"; readonly host: string | undefined }
  | { readonly kind: "before_actions_ended"; readonly window: string }
  | {
      readonly kind: "change";
      readonly resource: string;
      readonly address: string;
      readonly revision: unknown;
    }
  | { readonly kind: "error_handling_failure"; readonly failure: FailureLogEntry };

/** The progress of one run of a procedure. */
export class ProcedureRun {
  /** The members of `ApplyOptions` through which an apply runs the procedure. */
  readonly hooks: Pick<ApplyOptions, "applyInstance" | "afterLastTask" | "hasChangedHost"> = {
    applyInstance: (context, instance) => this.#visit(context, instance),
    afterLastTask: (context) => this.#finish(context),
    hasChangedHost: ({ subject }) => this.#changedSteps.has(subject.address),
  };
  /** Everything that has been recorded, in order. The run of a later stage or another shard can {@link replay} it. */
  readonly log: ProcedureLogEntry[] = [];
  readonly #cleanup: CleanupOptions | undefined;
  readonly #maintenance: MaintenanceTracker;
  readonly #windows: ReadonlyMap<string | undefined, readonly MaintenanceWindow[]>;
  /** The keys of the windows whose `before` actions have started, each with a promise for the end of those actions. */
  readonly #entered = new Map<string, Promise<void>>();
  readonly #startedHosts = new Set<string | undefined>();
  /** The instances that were attempted, each with whether it succeeded. */
  readonly #results = new Map<PlannedInstance, boolean>();
  /** The revisions of the steps that have changed their hosts. A handler runs if its triggers contain one. */
  readonly #changedRevisions = new Set<unknown>();
  readonly #changedSteps = new Set<string>();
  /** The failures of `on_error` steps, which are not blocked by the failure that they handle. */
  readonly #errorHandlingFailures: FailureTracker;
  /** The `on_error` and `finally` steps with `run_once`, which wait for the last host. */
  readonly #sharedCleanupSteps: PlannedInstance[] = [];
  /** The number of entries in the log of {@link #errorHandlingFailures} that are also in {@link log}. */
  #loggedFailures = 0;
  #cleanupProvider: Provider | undefined;

  /** @param members the hosts of all shards, if `instances` are those of one shard */
  constructor(
    instances: readonly PlannedInstance[],
    cleanup: CleanupOptions | undefined,
    maintenance: MaintenanceTracker,
    members: ConstructorParameters<typeof FailureTracker>[0] = instances,
  ) {
    this.#maintenance = maintenance;
    this.#cleanup = cleanup;
    this.#windows = findMaintenanceWindows(instances);
    this.#errorHandlingFailures = new FailureTracker(members);
  }

  /** Takes an entry from the log of another run into account, without adding it to this run's log. */
  replay(entry: ProcedureLogEntry): void {
    if (entry.kind === "host_started") this.#startedHosts.add(entry.host);
    else if (entry.kind === "before_actions_ended") this.#entered.set(entry.window, Promise.resolve());
    else if (entry.kind === "error_handling_failure") this.#errorHandlingFailures.replay(entry.failure);
    else {
      this.#changedRevisions.add(entry.revision);
      this.#changedSteps.add(entry.address);
    }
  }

  #record(entry: ProcedureLogEntry): void {
    this.log.push(entry);
    this.replay(entry);
  }

  /** Records the consequences of the results that a killed worker has left in a shard's stage. */
  async recover(context: ApplyContext): Promise<void> {
    const { shard, failureTracker, decided } = context;
    const hasFailed = (step: PlannedInstance) => failureTracker.isFailedOrSkipped(step);
    for (const step of decided.others)
      if (getPhase(step) === "on_error" && shard!.hasEnded(step) && hasFailed(step))
        this.#errorHandlingFailures.recordFailure(step, `${step.subject.address} failed`);
    this.#logErrorHandlingFailures();
    for (const { id, last } of [...this.#windows.values()].flat())
      if (last.every((action) => shard!.hasEnded(action) && !hasFailed(action)))
        await this.#maintenance.end(id);
  }

  #logErrorHandlingFailures(): void {
    const { log } = this.#errorHandlingFailures;
    for (const failure of log.slice(this.#loggedFailures))
      this.log.push({ kind: "error_handling_failure", failure });
    this.#loggedFailures = log.length;
  }

  /** Runs, defers or omits an instance when the schedule reaches it. */
  async #visit(context: ApplyContext, instance: PlannedInstance): Promise<void> {
    const { host } = instance.subject;
    const phase = getPhase(instance);
    const isCleanup = phase === "on_error" || phase === "finally";
    const ignoresFailures = isCleanup && this.#startedHosts.has(host);
    // The `finally` steps may refer to a step that does not run.
    context.values.set(instance.resource, instance.key, getEmptyResult(instance));
    if (isSharedCleanupStep(instance)) {
      this.#sharedCleanupSteps.push(instance);
      return;
    }
    if (!ignoresFailures && skipIfBlocked(context, instance, instance.loaded!.allPredecessors)) return;
    if (phase === "before") return;
    if (!this.#startedHosts.has(host)) this.#record({ kind: "host_started", host });
    if (isCleanup) await this.#runCleanupStep(context, instance);
    else if (await this.#prepare(context, instance)) await this.#apply(context, instance);
    const finished = this.#windows.get(host)?.find(({ last }) => last.includes(instance));
    markAsEnded(context, instance);
    if (!finished?.last.every((action) => this.#results.get(action))) return;
    await context.store.durable();
    await this.#maintenance.end(finished.id);
  }

  /** Runs the `on_error` and `finally` steps that have `run_once`, unless no host was started. */
  async #finish(context: ApplyContext): Promise<void> {
    for (const step of this.#sharedCleanupSteps) {
      if (this.#startedHosts.size > 0 || !skipIfBlocked(context, step, []))
        await this.#runCleanupStep(context, step);
      markAsEnded(context, step);
    }
  }

  /** Runs the `before` actions that must precede a step or handler. Returns false if the instance must not run. */
  async #prepare(context: ApplyContext, instance: PlannedInstance): Promise<boolean> {
    const isHandler = instance.subject.role === "handler";
    const windows =
      this.#windows.get(instance.subject.host)?.filter(({ watches }) => watches(instance)) ?? [];
    if (isHandler || windows.some(({ id }) => !this.#entered.has(getMaintenanceKey(id)))) {
      const plan = await tryFinalPlan(context, instance);
      // The apply reports the error, and does not change the host.
      if (plan === undefined) return true;
      if (isHandler && !this.#isNotified(plan)) return false;
      const request = buildApplyRequest(context, withoutAssumptions(instance), plan);
      if ((await context.provider.wouldChangeHost?.(request)) === false) return true;
    }
    for (const window of windows) {
      const key = getMaintenanceKey(window.id);
      // A host must not be drained if a failure elsewhere already prevents its return to service.
      const needed = this.#entered.has(key) ? [] : (window.after[0]?.loaded?.allPredecessors ?? []);
      if (skipIfBlocked(context, instance, needed)) return false;
      await this.#entered.getOrInsertComputed(key, () => this.#runBeforeActions(context, window));
    }
    return true;
  }

  #isNotified({ config }: ApplyTimePlan): boolean {
    const triggers = collectStrings(getFields(config)!.get("triggers")!);
    return triggers.some((revision) => this.#changedRevisions.has(revision));
  }

  async #runBeforeActions(context: ApplyContext, { id, before }: MaintenanceWindow): Promise<void> {
    if (before.some(({ planned }) => !wasSkipped(getFields(planned)))) await this.#maintenance.begin(id);
    for (const action of before) if (!context.shard?.hasEnded(action)) await this.#apply(context, action);
    this.log.push({ kind: "before_actions_ended", window: getMaintenanceKey(id) });
  }

  async #runCleanupStep(context: ApplyContext, instance: PlannedInstance): Promise<void> {
    const { circuit, host, address } = instance.subject;
    const isFinally = getPhase(instance) === "finally";
    const hasFailed = isSharedCleanupStep(instance)
      ? context.failureTracker.countFailedHosts(circuit!) > 0
      : context.failureTracker.hasHostFailed(circuit!, host!);
    if (!isFinally && !hasFailed) return;
    // Each `finally` step has its own tracker, so that no failure blocks it.
    const failureTracker = isFinally ? new FailureTracker([]) : this.#errorHandlingFailures;
    await this.#apply(
      { ...context, ...(isFinally && this.#outlastInterrupt(context)), failureTracker },
      instance,
    );
    this.#logErrorHandlingFailures();
    // The failure counts towards `max_failures`.
    if (this.#results.get(instance) === false)
      context.failureTracker.recordFailure(instance, `${address} failed`);
  }

  /** Returns the parts of a context with which a step still runs after the first Ctrl-C. */
  #outlastInterrupt({ signal, loaded }: ApplyContext): Partial<ApplyContext> {
    const cleanup = this.#cleanup;
    if (cleanup === undefined || signal?.aborted !== true) return {};
    if (this.#cleanupProvider === undefined) {
      const provider = cleanup.createProvider();
      // The same configuration has already been accepted, so there are no new problems to report.
      const [problems, deferred] = [new DiagnosticCollector(), new DiagnosticCollector()];
      configureProvider(loaded.configuration, loaded.evalContext, provider, problems, deferred);
      cleanup.signal?.addEventListener("abort", () => provider.stop(), { once: true });
      this.#cleanupProvider = provider;
    }
    return { provider: this.#cleanupProvider, signal: cleanup.signal };
  }

  /** Applies an instance, and records whether it succeeded and whether it changed its host. */
  async #apply(context: ApplyContext, instance: PlannedInstance): Promise<void> {
    const responses: ApplyResponse[] = [];
    const provider: Provider = {
      ...context.provider,
      async applyResource(request) {
        const response = await context.provider.applyResource(request);
        responses.push(response);
        return response;
      },
    };
    const isOmitted = wasSkipped(getFields(instance.planned));
    const events: ApplyContext["events"] = (event) => {
      if (event.kind === "apply_start") this.#results.set(instance, false);
      // The plan does not show a step whose `when` is false, and there is no state in which to record it.
      if (isOmitted && (event.kind === "apply_start" || event.kind === "apply_complete")) return;
      if (event.kind !== "apply_complete") return context.events(event);
      // A failed attempt may have made the change before a retry found the object up to date.
      const isUnchanged = responses.length === 1 && didNothing(responses[0]!);
      const { state, idle } = responses.at(-1)!;
      if (!isUnchanged && idle !== "no_change_reported") {
        const { resource, subject } = instance;
        this.#record({
          kind: "change",
          resource,
          address: subject.address,
          revision: getRevision(state)?.data,
        });
      }
      context.events(isUnchanged ? { ...event, unchanged: true } : event);
    };
    await applyInstance({ ...context, provider, events }, withoutAssumptions(instance));
    if (this.#results.has(instance))
      this.#results.set(instance, !context.failureTracker.isFailedOrSkipped(instance));
  }
}

/** Keeps the attempt that follows a killed worker from deciding again about an instance that did not run. */
const markAsEnded = ({ shard }: ApplyContext, instance: PlannedInstance): void =>
  shard?.track(instance, "apply", "ended");

const didNothing = ({ state, idle }: ApplyResponse): boolean =>
  performedNoOperation(idle) || wasSkipped(getFields(state));

/** Returns the value of an instance that has not run, or has failed. Its results are null. */
export const getEmptyResult = ({ type, planned, marks }: PlannedInstance): Value =>
  markedObject(type, withUnknownsAsNull(planned), marks);

/**
 * Drops the assumptions of a plan that earlier steps may invalidate. An object that the plan found may have been
 * deleted, and a step whose `when` turns out to be false has none of its planned values.
 */
function withoutAssumptions(instance: PlannedInstance): PlannedInstance {
  const { found: _, ...decision } = instance.decision;
  const isUndecided = isSkippedByCondition(getFields(instance.config)!) === undefined;
  return { ...instance, decision, ...(isUndecided && { planned: unknownValue(instance.planned.type) }) };
}

/** Returns the plan of an instance with all values known, or undefined if it is invalid or a precondition fails. */
async function tryFinalPlan(
  context: ApplyContext,
  instance: PlannedInstance,
): Promise<ApplyTimePlan | undefined> {
  const self = resolveCurrentSelf(context, instance);
  if (failedPreconditions(instance.loaded!, self, context.scopes).length > 0) return undefined;
  const final = await computeFinalPlan(withoutAssumptions(instance), self, context.scopes, context.provider);
  return final.kind === "plan" ? final.plan : undefined;
}
