/**
 * @module Applies a plan one batch of hosts at a time, running OpenTofu's or Terraform's `plan` and `apply` for each
 * batch.
 */

import { providerSchema } from "../../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { ApplyOutcome } from "../../apply-outcome.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { type Event, type EventSink, now } from "../../event.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import { toTargetAddresses } from "../plan/targets.ts";
import type { StreamedCommandResult } from "../program/engine-command-runner.ts";
import { computeApplyOutcome } from "./apply-outcome.ts";
import type { FrozenPart, FrozenPartFinder } from "./frozen-hosts.ts";
import {
  beginsMaintenance,
  checkAgainstApprovedPlan,
  checkBatchHosts,
  isChanging,
  pauseBefore,
  type RolloutStage,
} from "./rollout.ts";
import { StageProgress, toSkipEvent, toSubject } from "./stage-progress.ts";

export interface StagedApplyOptions {
  /** The plan that was shown and approved. */
  readonly plan: Plan;
  readonly loaded: LoadedConfiguration;
  readonly stages: readonly RolloutStage[];
  /** A failed apply of the whole plan, which is to be continued. */
  readonly attempt?: FailedAttempt | undefined;
  readonly events: EventSink;
  readonly signal: AbortSignal | undefined;
  /** It is undefined if frozen hosts are included. */
  readonly findFrozen?: FrozenPartFinder | undefined;
  /**
   * Runs `plan` for one stage.
   * @param targets the addresses to pass to `-target`, or undefined to plan all remaining changes without a refresh
   * @param stage selects the addresses to pass to `-replace`: its own, and those of the user that are still pending
   */
  planStage(
    targets: readonly string[] | undefined,
    events: EventSink,
    stage: Pick<RolloutStage, "replace"> & { isPending(address: string): boolean },
  ): Promise<{ readonly plan: Plan | undefined; readonly streamed: StreamedCommandResult }>;
  /** Removes instances from the state before a batch is planned. Returns an error if that fails. */
  removeFromState(changes: readonly PlannedChange[]): Promise<Diagnostic | undefined>;
  /** Applies the plan from the most recent call to `planStage`. */
  applyStage(plan: Plan, events: EventSink): Promise<StreamedCommandResult>;
}

export interface FailedAttempt {
  readonly events: readonly Event[];
  readonly result: StreamedCommandResult;
}

/**
 * Plans and applies each stage in order, and returns the combined outcome. After a failure, the engine skips the later
 * steps on all hosts. Another stage then applies those that the failure does not block.
 */
export async function applyInStages(options: StagedApplyOptions): Promise<ApplyOutcome> {
  const { plan, attempt, signal } = options;
  const progress = new StageProgress(plan, options.loaded, attempt?.events);
  const events: EventSink = (event) => {
    progress.record(event);
    options.events(event);
  };
  const results = attempt ? [attempt.result] : [];
  const stages = attempt ? [progress.continueAfter(plan.changes)] : [...options.stages];
  let frozen: FrozenPart | undefined;
  for (let stage = stages.shift(); stage !== undefined && !signal?.aborted; stage = stages.shift()) {
    const ready = progress.selectReady(stage, events);
    if (ready.length === 0 && (stage.circuit !== undefined || progress.hasFailed)) continue;
    await pauseBefore(stage, signal);
    if (signal?.aborted) break;
    frozen = await options.findFrozen?.(ready);
    const remaining = withoutFrozen({ ...stage, changes: ready }, frozen, events);
    if (frozen !== undefined && !remaining.changes.some(isChanging)) continue;
    const done = await runStage(options, remaining, { progress, frozen }, events);
    results.push(...done.results);
    for (const address of done.settled) progress.settled.add(address);
    // Without a next stage, the loop ends. The problem is then in the state or the configuration, and would recur.
    if (done.failed) stages.unshift(progress.continueAfter(done.applied ?? [], stage.replace));
  }
  const isStopped = signal?.aborted === true || frozen !== undefined;
  const outcome = combineOutcomes(plan, progress.events, results, progress.settled, isStopped);
  return { ...outcome, diagnostics: [...outcome.diagnostics, ...(frozen?.warnings ?? [])] };
}

/** Removes the changes that a freeze excludes from a stage, and reports them as skipped. */
function withoutFrozen(stage: RolloutStage, frozen: FrozenPart | undefined, events: EventSink): RolloutStage {
  for (const change of stage.changes.filter(isChanging))
    if (frozen?.isLeftOut(change)) events(toSkipEvent(change, "a freeze has excluded it"));
  const changes = stage.changes.filter((change) => !frozen?.isLeftOut(change));
  const replace = stage.replace?.filter((address) => changes.some((change) => change.address === address));
  return { ...stage, changes, ...(replace && { replace }) };
}

interface RolloutStageResult {
  readonly results: readonly StreamedCommandResult[];
  /** The addresses of the instances that turned out to need no change. */
  readonly settled: readonly string[];
  /** The changes that the engine has tried to apply. */
  readonly applied?: readonly PlannedChange[];
  readonly failed: boolean;
}

async function runStage(
  { plan, removeFromState, planStage, applyStage }: StagedApplyOptions,
  stage: RolloutStage,
  { progress, frozen }: { readonly progress: StageProgress; readonly frozen: FrozenPart | undefined },
  events: EventSink,
): Promise<RolloutStageResult> {
  const dependencies = progress.hasFailed
    ? progress.listDependencies(stage).filter((change) => !frozen?.isLeftOut(change))
    : (frozen?.dependencies ?? []);
  const addresses = new Set([...stage.changes, ...dependencies].map(({ address }) => address));
  const everything = stage.circuit === undefined && !progress.hasFailed && plan.isPartial !== true && !frozen;
  if (stage.circuit === undefined && !everything && addresses.size === 0)
    return { results: [], settled: [], failed: false };
  // A target is refreshed but also applied, so the stale values of a lost object must be removed from the state instead.
  const sharedFacts = listSharedFacts(plan, stage).filter(({ address }) => !addresses.has(address));
  for (const change of sharedFacts) if (!isChanging(change)) addresses.add(change.address);
  // A partial plan may not list all instances of a resource, so the targets cannot be shortened to resource addresses.
  const targets =
    plan.isPartial === true ? [...addresses] : toTargetAddresses(plan.changes.map(toAddressPair), addresses);
  // The engine deletes these instances first anyway, but saves the state only every 20 seconds. If it were killed in
  // between, the state would not show that a host is drained, and the old configuration would leave it out of service.
  const actions = stage.circuit === undefined ? [] : stage.changes.filter(beginsMaintenance);
  const unrecorded = await removeFromState([...actions, ...sharedFacts.filter(isRecreated)]);
  if (unrecorded !== undefined) {
    events({ kind: "diagnostic", diagnostic: unrecorded, at: now() });
    return { results: [{ status: 1, diagnostics: [unrecorded], outputs: {} }], settled: [], failed: true };
  }
  for (const action of actions) {
    const deletion = { subject: toSubject(action), action: "delete", at: now() } as const;
    events({ kind: "apply_start", ...deletion });
    events({ kind: "apply_complete", ...deletion, elapsed: 0 });
  }
  const request = { ...stage, isPending: progress.createPendingTest() };
  const empty = progress.listEmptyTargets([...stage.changes, ...dependencies]);
  let planned = await planStage(everything ? undefined : [...targets, ...empty], events, request);
  // A step that runs in every apply, such as one with `timestamp()`, must not run again on all hosts.
  if (everything && planned.plan?.changes.some((change) => progress.isRepetition(change))) {
    const rest = plan.changes.filter((change) => !isChanging(change) || request.isPending(change.address));
    const own = toTargetAddresses(
      plan.changes.map(toAddressPair),
      new Set(rest.map(({ address }) => address)),
    );
    planned = await planStage([...own, ...progress.listEmptyTargets()], events, request);
  }
  const { plan: stagePlan, streamed } = planned;
  if (stagePlan === undefined) return { results: [streamed], settled: [], failed: true };
  const problem =
    checkAgainstApprovedPlan(stagePlan, plan, progress.blocked) ?? checkBatchHosts(stagePlan, stage);
  if (problem !== undefined) {
    events({ kind: "diagnostic", diagnostic: problem, at: now() });
    const refused = { ...streamed, status: 1, diagnostics: [...streamed.diagnostics, problem] };
    return { results: [refused], settled: [], failed: true };
  }
  const applied = await applyStage(stagePlan, events);
  const settled = stagePlan.changes.filter(({ decision }) => decision.action === "none");
  return {
    results: [streamed, applied],
    settled: settled.map(({ address }) => address),
    applied: stagePlan.changes,
    failed: applied.status !== 0 || hasErrors(applied.diagnostics),
  };
}

/**
 * Lists the instances with volatile attributes, such as facts, that the first batch may refer to on any host.
 * The approved plan used their current values, and an engine takes untargeted instances from the state.
 */
function listSharedFacts(plan: Plan, { circuit, batch, changes }: RolloutStage): readonly PlannedChange[] {
  if (circuit === undefined || batch > 0) return [];
  const hasVolatileValues = ({ type }: PlannedChange) =>
    Object.values(providerSchema.resources.get(type)?.attributes ?? {}).some(({ volatile }) => volatile);
  const resources = new Set(changes.filter(hasVolatileValues).map(getResourceAddress));
  return plan.changes.filter((change) => resources.has(getResourceAddress(change)));
}

/** Checks whether a change creates an object that is in the state, but is gone or was at the host's previous address. */
const isRecreated = ({ decision }: PlannedChange): boolean =>
  decision.action === "create" && decision.reasons.some(({ kind }) => kind === "gone" || kind === "config");

const toAddressPair = (change: PlannedChange) => ({
  resource: getResourceAddress(change),
  address: change.address,
});

/** Combines the results of all host batches into a single apply summary. */
function combineOutcomes(
  plan: Plan,
  received: readonly Event[],
  results: readonly StreamedCommandResult[],
  settled: ReadonlySet<string>,
  stopped: boolean,
): ApplyOutcome {
  const last = results.at(-1);
  const outcome = computeApplyOutcome(plan, received, {
    status: stopped ? 1 : (results.find(({ status }) => status !== 0)?.status ?? 0),
    diagnostics: results.flatMap(({ diagnostics }) => diagnostics),
    outputs: last?.outputs ?? {},
  });
  return { ...outcome, notDone: outcome.notDone.filter((address) => !settled.has(address)) };
}
