/**
 * @module Applies a plan one batch of hosts at a time, running OpenTofu's or Terraform's `plan` and `apply` for each
 * batch.
 */

import { providerSchema } from "../../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { drainsRemovedHost } from "../../../revision/handlers/maintenance-change.ts";
import type { ApplyOutcome } from "../../apply-outcome.ts";
import { type Event, type EventSink, type EventSubject, now } from "../../event.ts";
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
  findSkipReason,
  isChanging,
  pauseBefore,
  type RolloutProgress,
  type RolloutStage,
} from "./rollout.ts";

export interface StagedApplyOptions {
  /** The plan that was shown and approved. */
  readonly plan: Plan;
  readonly stages: readonly RolloutStage[];
  readonly events: EventSink;
  readonly signal: AbortSignal | undefined;
  /** It is undefined if frozen hosts are included. */
  readonly findFrozen?: FrozenPartFinder | undefined;
  /**
   * Runs `plan` for one batch of hosts.
   * @param targets the addresses to pass to `-target`, or undefined to plan all remaining changes without a refresh
   * @param replace the addresses to pass to `-replace` in addition to the user's
   */
  planStage(
    targets: readonly string[] | undefined,
    events: EventSink,
    replace?: readonly string[],
  ): Promise<{ readonly plan: Plan | undefined; readonly streamed: StreamedCommandResult }>;
  /** Removes instances from the state before a batch is planned. Returns an error if that fails. */
  removeFromState(changes: readonly PlannedChange[]): Promise<Diagnostic | undefined>;
  /** Applies the plan from the most recent call to `planStage`. */
  applyStage(plan: Plan, events: EventSink): Promise<StreamedCommandResult>;
}

/**
 * Plans and applies each batch of hosts in order, and returns the combined outcome. Changes that are blocked by an
 * earlier failure are skipped.
 */
export async function applyInStages(options: StagedApplyOptions): Promise<ApplyOutcome> {
  const { plan, stages, signal } = options;
  const received: Event[] = [];
  const events: EventSink = (event) => {
    received.push(event);
    options.events(event);
  };
  const failed = new Set<string>();
  const failedHosts = new Map<string | undefined, Set<string | undefined>>();
  const stopped = new Map<string | undefined, string>();
  const settled = new Set<string>();
  const drains = plan.changes.filter(drainsRemovedHost);
  const results: StreamedCommandResult[] = [];
  let frozen: FrozenPart | undefined;
  for (const stage of stages) {
    const failedDrains = drains.filter(({ address }) => failed.has(address));
    const ready = selectReadyChanges(stage, { failedHosts, stopped, failedDrains }, events);
    if (stage.circuit !== undefined && ready.length === 0) continue;
    await pauseBefore(stage, signal);
    if (signal?.aborted) break;
    frozen = await options.findFrozen?.(ready);
    const remaining = withoutFrozen({ ...stage, changes: ready }, frozen, events);
    if (frozen !== undefined && !remaining.changes.some(isChanging)) continue;
    const firstEventIndex = received.length;
    const done = await runStage(options, remaining, { failed, frozen }, events);
    results.push(...done.results);
    for (const address of done.settled) settled.add(address);
    for (const event of received.slice(firstEventIndex)) {
      if (event.kind !== "apply_errored") continue;
      failed.add(event.subject.address);
      const hosts = failedHosts.get(event.subject.circuit) ?? new Set();
      failedHosts.set(event.subject.circuit, hosts.add(event.subject.host));
    }
    const unapplied =
      done.failed && stage.runOnce?.find((one) => !settled.has(one) && !wasApplied(one, received));
    if (unapplied) stopped.set(stage.circuit, `${unapplied} did not succeed`);
    // If this batch failed but none of its resources did, the problem is in the state or the configuration. Stop here,
    // because later batches would fail as well.
    if (done.failed && !received.slice(firstEventIndex).some(({ kind }) => kind === "apply_errored")) break;
  }
  const isStopped = stopped.size > 0 || signal?.aborted === true || frozen !== undefined;
  const outcome = combineOutcomes(plan, received, results, settled, isStopped);
  return { ...outcome, diagnostics: [...outcome.diagnostics, ...(frozen?.warnings ?? [])] };
}

/** Removes the changes that a freeze excludes from a stage, and reports them as skipped. */
function withoutFrozen(stage: RolloutStage, frozen: FrozenPart | undefined, events: EventSink): RolloutStage {
  if (frozen === undefined) return stage;
  for (const change of stage.changes.filter(isChanging).filter(frozen.isLeftOut))
    events({
      kind: "apply_skipped",
      subject: toSubject(change),
      because: "a freeze has excluded it",
      at: now(),
    });
  const changes = stage.changes.filter((change) => !frozen.isLeftOut(change));
  const replace = stage.replace?.filter((address) => changes.some((change) => change.address === address));
  return { ...stage, changes, ...(replace && { replace }) };
}

/** Returns the changes that no earlier failure blocks. Reports the others as skipped, and stops their circuits. */
function selectReadyChanges(
  stage: RolloutStage,
  progress: RolloutProgress & { readonly stopped: Map<string | undefined, string> },
  events: EventSink,
): readonly PlannedChange[] {
  const ready: PlannedChange[] = [];
  for (const change of stage.changes) {
    const skipReason = findSkipReason(stage, change, progress);
    if (skipReason === undefined) ready.push(change);
    else if (isChanging(change))
      events({ kind: "apply_skipped", subject: toSubject(change), because: skipReason, at: now() });
    if (skipReason !== undefined) progress.stopped.set(change.circuit, skipReason);
  }
  return ready;
}

const wasApplied = (address: string, events: readonly Event[]): boolean =>
  events.some(
    (event) =>
      event.kind === "apply_complete" && event.action !== "delete" && event.subject.address === address,
  );

const toSubject = ({
  address,
  host,
  circuit,
  member,
  ownKey,
  sharesStepName,
}: PlannedChange): EventSubject => ({
  address,
  host,
  circuit,
  member,
  ...(ownKey === undefined ? {} : { ownKey }),
  ...(sharesStepName && { sharesStepName }),
});

interface RolloutStageResult {
  readonly results: readonly StreamedCommandResult[];
  /** The addresses of the instances that turned out to need no change. */
  readonly settled: readonly string[];
  readonly failed: boolean;
}

async function runStage(
  { plan, removeFromState, planStage, applyStage }: StagedApplyOptions,
  stage: RolloutStage,
  { failed, frozen }: { readonly failed: ReadonlySet<string>; readonly frozen: FrozenPart | undefined },
  events: EventSink,
): Promise<RolloutStageResult> {
  const addresses = new Set(
    [...stage.changes, ...(frozen?.dependencies ?? [])].map(({ address }) => address),
  );
  const everything = stage.circuit === undefined && failed.size === 0 && plan.isPartial !== true && !frozen;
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
  const { plan: stagePlan, streamed } = await planStage(
    everything ? undefined : targets,
    events,
    stage.replace,
  );
  if (stagePlan === undefined) return { results: [streamed], settled: [], failed: true };
  const problem = checkAgainstApprovedPlan(stagePlan, plan, failed) ?? checkBatchHosts(stagePlan, stage);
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
