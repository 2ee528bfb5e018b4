/**
 * @module Runs a procedure. The ordinary apply schedules the steps and host batches. Without a prior state, every
 * instance is a creation, so this module decides which of them run.
 */
import type { ApplyResponse, Provider } from "../../core/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { unknownValue } from "../../values/value.ts";
import {
  type ApplyContext,
  type ApplyOptions,
  skipIfBlocked,
  withUnknownsAsNull,
} from "../apply/apply-context.ts";
import { applyInstance, buildApplyRequest, resolveCurrentSelf } from "../apply/apply-instance.ts";
import { applyPlan } from "../apply/apply-plan.ts";
import { type ApplyTimePlan, computeFinalPlan } from "../apply/apply-time-plan.ts";
import { FailureTracker } from "../apply/failure-tracker.ts";
import type { ApplyOutcome } from "../apply-outcome.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { getInventory } from "../evaluate/hosts/inventory.ts";
import { configureProvider } from "../evaluate/resources/provider-config.ts";
import { describeHostsInMaintenance, summarizeMaintenance } from "../maintenance/block-warnings.ts";
import type { ProcedureMaintenanceStore } from "../maintenance/procedure-maintenance.ts";
import { failedPreconditions } from "../plan/checks/instance-conditions.ts";
import { getRevision } from "../plan/idle-revisions.ts";
import { markedObject, type PlannedInstance } from "../plan/planned-instance.ts";
import { MaintenanceTracker } from "./maintenance-tracker.ts";
import { findMaintenanceWindows, getPhase, type MaintenanceWindow } from "./maintenance-windows.ts";

/** The means to run the `finally` steps after the first Ctrl-C has stopped the provider of the run. */
export interface CleanupOptions {
  readonly createProvider: () => Provider;
  /** The signal that is aborted by the second Ctrl-C. */
  readonly signal: AbortSignal | undefined;
}

/**
 * Applies the plan of a procedure. Host errors are reported in the outcome and never reject the promise.
 *
 * @param cleanup the provider for the `finally` steps of an interrupted run. Without it, an interrupt skips them.
 * @param store the record of the hosts in maintenance. Without it, the outcome lists only the hosts that this run drained.
 */
export async function applyProcedure(
  options: ApplyOptions,
  cleanup: CleanupOptions | undefined,
  store: ProcedureMaintenanceStore | undefined,
): Promise<ApplyOutcome> {
  const procedure = options.loaded.configuration.procedure!;
  const maintenance = new MaintenanceTracker((await store?.read()) ?? [], store);
  const listOwnHosts = () => maintenance.hosts.filter(({ circuit }) => circuit === procedure);
  // No run could end the maintenance of a host that has left the procedure.
  const hosts = getInventory(options.loaded).circuits.get(procedure);
  const departed = listOwnHosts().filter(({ host }) => hosts?.has(host) === false);
  await Promise.all(departed.map((host) => maintenance.end(host)));
  const run = new ProcedureRun(options.decided.others, cleanup, maintenance);
  // A step batch would apply several steps before the result of the first one is known.
  const { stepBatches: _, ...provider } = options.provider;
  const { pendingHandlers: __, ...outcome } = await applyPlan({
    ...options,
    provider,
    applyInstance: (context, instance) => run.visit(context, instance),
    afterLastTask: (context) => run.finish(context),
    hasChangedHost: (step) => run.hasChangedHost(step),
  });
  const diagnostics = outcome.diagnostics.concat(
    maintenance.problem ?? [],
    describeHostsInMaintenance(
      departed,
      "The procedure no longer includes these hosts, so this is the last warning about them.",
    ),
  );
  const inMaintenance = summarizeMaintenance(listOwnHosts(), "Fix the problem and run the procedure again.");
  return { ...outcome, diagnostics, inMaintenance };
}

/** The progress of one run of a procedure. */
class ProcedureRun {
  readonly #cleanup: CleanupOptions | undefined;
  readonly #maintenance: MaintenanceTracker;
  readonly #windows: ReadonlyMap<string | undefined, readonly MaintenanceWindow[]>;
  /** The windows whose `before` actions have started, each with a promise for the end of those actions. */
  readonly #entered = new Map<MaintenanceWindow, Promise<void>>();
  readonly #startedHosts = new Set<string | undefined>();
  /** The instances that were attempted, each with whether it succeeded. */
  readonly #results = new Map<PlannedInstance, boolean>();
  /** The revisions of the steps that have changed their hosts. A handler runs if its triggers contain one. */
  readonly #changedRevisions = new Set<unknown>();
  readonly #changedSteps = new Set<PlannedInstance>();
  /** The failures of `on_error` steps, which are not blocked by the failure that they handle. */
  readonly #errorHandlingFailures: FailureTracker;
  /** The `on_error` and `finally` steps with `run_once`, which wait for the last host. */
  readonly #sharedCleanupSteps: PlannedInstance[] = [];
  #cleanupProvider: Provider | undefined;

  constructor(
    instances: readonly PlannedInstance[],
    cleanup: CleanupOptions | undefined,
    maintenance: MaintenanceTracker,
  ) {
    this.#maintenance = maintenance;
    this.#cleanup = cleanup;
    this.#windows = findMaintenanceWindows(instances);
    this.#errorHandlingFailures = new FailureTracker(instances);
  }

  /** Runs, defers or omits an instance when the schedule reaches it. */
  async visit(context: ApplyContext, instance: PlannedInstance): Promise<void> {
    const { host } = instance.subject;
    const phase = getPhase(instance);
    const isCleanup = phase === "on_error" || phase === "finally";
    const ignoresFailures = isCleanup && this.#startedHosts.has(host);
    // The `finally` steps may refer to a step that does not run.
    setEmptyResult(context, instance);
    if (isCleanup && runsOnce(instance)) {
      this.#sharedCleanupSteps.push(instance);
      return;
    }
    if (!ignoresFailures && skipIfBlocked(context, instance, instance.loaded!.allPredecessors)) return;
    if (phase === "before") return;
    this.#startedHosts.add(host);
    if (isCleanup) await this.#runCleanupStep(context, instance);
    else if (await this.#prepare(context, instance)) await this.#apply(context, instance);
    const finished = this.#windows.get(host)?.find(({ after }) => after.at(-1) === instance);
    if (finished !== undefined && this.#results.get(instance)) await this.#maintenance.end(finished.id);
  }

  /** Runs the `on_error` and `finally` steps that have `run_once`, unless no host was started. */
  async finish(context: ApplyContext): Promise<void> {
    for (const step of this.#sharedCleanupSteps)
      if (this.#startedHosts.size > 0 || !skipIfBlocked(context, step, []))
        await this.#runCleanupStep(context, step);
  }

  hasChangedHost(step: PlannedInstance): boolean {
    return this.#changedSteps.has(step);
  }

  /** Runs the `before` actions that must precede a step or handler. Returns false if the instance must not run. */
  async #prepare(context: ApplyContext, instance: PlannedInstance): Promise<boolean> {
    const isHandler = instance.subject.role === "handler";
    const windows =
      this.#windows.get(instance.subject.host)?.filter(({ watches }) => watches(instance)) ?? [];
    if (isHandler || windows.some((window) => !this.#entered.has(window))) {
      const plan = await tryFinalPlan(context, instance);
      // The apply reports the error, and does not change the host.
      if (plan === undefined) return true;
      if (isHandler && !this.#isNotified(plan)) return false;
      const request = buildApplyRequest(context, withoutAssumptions(instance), plan);
      if ((await context.provider.wouldChangeHost?.(request)) === false) return true;
    }
    for (const window of windows) {
      // A host must not be drained if a failure elsewhere already prevents its return to service.
      const needed = this.#entered.has(window) ? [] : window.after[0]!.loaded!.allPredecessors;
      if (skipIfBlocked(context, instance, needed)) return false;
      if (!this.#entered.has(window)) this.#entered.set(window, this.#runBeforeActions(context, window));
      await this.#entered.get(window);
    }
    return true;
  }

  #isNotified({ config }: ApplyTimePlan): boolean {
    const triggers = collectStrings(getFields(config)!.get("triggers")!);
    return triggers.some((revision) => this.#changedRevisions.has(revision));
  }

  async #runBeforeActions(context: ApplyContext, { id, before }: MaintenanceWindow): Promise<void> {
    if (before.some(({ planned }) => !wasSkipped(getFields(planned)))) await this.#maintenance.begin(id);
    for (const action of before) await this.#apply(context, action);
  }

  async #runCleanupStep(context: ApplyContext, instance: PlannedInstance): Promise<void> {
    const { circuit, host, address } = instance.subject;
    const isFinally = getPhase(instance) === "finally";
    const hasFailed = runsOnce(instance)
      ? context.failureTracker.countFailedHosts(circuit!) > 0
      : context.failureTracker.hasHostFailed(circuit!, host!);
    if (!isFinally && !hasFailed) return;
    // Each `finally` step has its own tracker, so that no failure blocks it.
    const failureTracker = isFinally ? new FailureTracker([]) : this.#errorHandlingFailures;
    await this.#apply(
      { ...context, ...(isFinally && this.#outlastInterrupt(context)), failureTracker },
      instance,
    );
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
      const { state, reportsNoChange } = responses.at(-1)!;
      if (!isUnchanged && !reportsNoChange) {
        this.#changedRevisions.add(getRevision(state)?.data);
        this.#changedSteps.add(instance);
      }
      context.events(isUnchanged ? { ...event, unchanged: true } : event);
    };
    await applyInstance({ ...context, provider, events }, withoutAssumptions(instance));
    if (this.#results.has(instance))
      this.#results.set(instance, !context.failureTracker.isFailedOrSkipped(instance));
  }
}

const runsOnce = ({ loaded }: PlannedInstance): boolean => loaded!.resource.origin?.runOnce === true;

const didNothing = ({ state, wasUpToDate, idle }: ApplyResponse): boolean =>
  wasUpToDate === true || idle === true || wasSkipped(getFields(state));

/** Makes the results of an instance null until it has run. */
function setEmptyResult(
  { values }: ApplyContext,
  { resource, key, type, planned, marks }: PlannedInstance,
): void {
  values.set(resource, key, markedObject(type, withUnknownsAsNull(planned), marks));
}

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
