/**
 * @module The activity that ends a planning round. It passes values between the shards until none of them changes any
 * more, and then combines the plans. References between resources have no cycles, so this takes one more round than
 * the longest chain of references across shards.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { addHostFailures, type HostFailures, noHostFailures } from "../../diagnostics/host-failures.ts";
import { peekState } from "../../engine/state/read-without-lock.ts";
import { throwBackendError } from "../../engine/state/state-backend.ts";
import { rootShardId } from "../shard.ts";
import {
  type CombinedPlan,
  ExportCollector,
  type ImportName,
  loadForCombining,
  PlanCombiner,
  type SharedChange,
} from "../shard-engine/index.ts";
import { readShards } from "../shards/shard-map.ts";
import { createFleetMaintenanceStore } from "../storage/fleet-maintenance-store.ts";
import { type ActivityContext, getRunSettings } from "./activity-context.ts";
import { listApprovalStages } from "./approval-stages.ts";
import { findCleanupStart } from "./cleanup-stages.ts";
import type { CombinedPlanResult, StageSummary } from "./protocol.ts";
import type { BlobReference, ImportReferences, PlannedShard } from "./run-records.ts";
import { isScheduledCheck } from "./run-request.ts";

/** The number of rounds after which values that still change are an error. */
const maxRounds = 12;

type ExportSource = Parameters<ExportCollector["addState"]>[3];

export async function runCombinePlans(context: ActivityContext, round: number): Promise<CombinedPlanResult> {
  const { records, request } = context;
  const failures =
    (request.keepsGoing && (await records.read("exclusions", round))?.record) || noHostFailures;
  const repeat = async (imports: ReadonlyMap<string, ImportReferences>, next: HostFailures) => {
    if (next.hosts.length > 0) await records.write("exclusions", round + 1, next);
    await records.write("rounds", round + 1, imports);
    return { status: "incomplete" } as const;
  };
  const fail = async (errors: readonly Diagnostic[]): Promise<CombinedPlanResult> => {
    await records.write("errors", round, errors);
    return { status: "failed" };
  };
  const shards = new Map<string, PlannedShard>();
  for (const { id } of request.shards) shards.set(id, (await records.read("planned", id))!.record);
  const { provider, close } = context.connect();
  try {
    const { loaded, errors } = loadForCombining(getRunSettings(context), provider);
    if (loaded === undefined) return await fail(errors);
    const outdated = await exchangeImports(context, shards, { loaded, provider });
    if (outdated.size > 0) {
      if (round + 1 >= maxRounds + failures.hosts.length)
        return await fail([unstableValuesError([...outdated.keys()])]);
      return await repeat(outdated, failures);
    }
    const next = request.keepsGoing && (await collectFailures(context, [...shards.values()], failures));
    // Any shard can have steps that depend on a failed host.
    if (next) return await repeat(new Map([...shards].map(([id, { imports }]) => [id, imports])), next);
    if ([...shards.values()].some(({ hasFailed }) => hasFailed)) return { status: "failed" };
    const combiner = new PlanCombiner(loaded, getRunSettings(context));
    for (const [id, { plan, needs }] of shards)
      combiner.add(id, id === rootShardId, await records.readBlob(plan), needs);
    const drained = await createFleetMaintenanceStore(context.storage.objects, context.project).read();
    const { combined, diagnostics } = combiner.finish(drained);
    if (combined === undefined) return await fail(diagnostics);
    const references = [...shards].map(
      ([id, { plan, recording, imports }]) => [id, { plan, recording, imports }] as const,
    );
    const digest = await records.writePlan({
      combined,
      diagnostics: [...failures.errors, ...diagnostics],
      shards: new Map(references),
    });
    return {
      status: "planned",
      digest,
      stages: summarizeStages(combined, [...shards.keys()], listApprovalStages(request, combined)).map(
        (summary, stage) => ({ ...summary, ...findCleanupStart(loaded, combined.schedule, stage) }),
      ),
    };
  } finally {
    await close();
  }
}

/** Adds the hosts that have failed in this round. Returns undefined if there are none. */
async function collectFailures(
  { records }: ActivityContext,
  shards: readonly PlannedShard[],
  earlier: HostFailures,
): Promise<HostFailures | undefined> {
  const diagnostics: Diagnostic[] = [];
  for (const { plan, failedHosts = [] } of shards)
    if (failedHosts.length > 0) diagnostics.push(...(await records.readBlob(plan)).diagnostics);
  return addHostFailures(
    earlier,
    shards.flatMap(({ failedHosts = [] }) => failedHosts),
    diagnostics,
  );
}

/** Stores the instances that the shards need from each other, and returns the shards whose imports have changed. */
async function exchangeImports(
  context: ActivityContext,
  shards: ReadonlyMap<string, PlannedShard>,
  source: ExportSource,
): Promise<ReadonlyMap<string, ImportReferences>> {
  const importing = [...shards].filter(([, { needs }]) => needs.imports.length > 0);
  if (importing.length === 0) return new Map();
  const exports = new ExportCollector(new Map(importing.map(([id, { needs }]) => [id, needs])));
  await collectExports(context, shards, exports, source);
  const known = importing.flatMap(([, { imports }]) => [...imports.values()]);
  const stored = new Map<readonly SharedChange[], BlobReference<readonly SharedChange[]>>();
  const outdated = new Map<string, ImportReferences>();
  for (const [id, { needs, imports }] of importing) {
    // Earlier imports are kept, so that a shard cannot alternate between two sets of needs.
    const references = new Map(imports);
    for (const name of needs.imports) {
      const list = exports.get(id, name);
      if (list.length === 0 && !imports.has(name) && isOptional(name)) continue;
      if (!stored.has(list)) stored.set(list, await context.records.writeBlob(list, known));
      references.set(name, stored.get(list)!);
      if (imports.get(name)?.digest !== stored.get(list)!.digest) outdated.set(id, references);
    }
  }
  return outdated;
}

/** Checks whether a shard that lacks an import behaves as if it were empty. */
const isOptional = (name: ImportName): boolean => name === "deletions" || name === "machines";

async function collectExports(
  { records, request, storage }: ActivityContext,
  shards: ReadonlyMap<string, PlannedShard>,
  exports: ExportCollector,
  source: ExportSource,
): Promise<void> {
  // A scheduled check continues without the shards that no worker has accepted.
  const isLimited = (request.selection.limit ?? []).length > 0 || isScheduledCheck(request);
  // Every run reserves the root shard, so no other run can change the shards that this one has not opened.
  const stored = isLimited ? await readShards(storage) : [];
  for (const id of new Set([...stored, ...request.shards].map((shard) => shard.id))) {
    const planned = shards.get(id);
    const plan = planned && (await records.readBlob(planned.plan));
    if (plan !== undefined) exports.addPlan(id, plan);
    // A procedure does not read the state.
    if (!isLimited || request.procedure !== undefined) continue;
    const { file, problem } = await peekState(storage.openState(id));
    if (file === undefined) throwBackendError(problem);
    exports.addState(id, file, plan, source);
  }
}

function summarizeStages(
  { stages, schedule }: CombinedPlan,
  ids: readonly string[],
  approvalStages: readonly number[],
): readonly StageSummary[] {
  const rollouts = [...schedule.hostSchedules.values()];
  return stages.map(({ shards, isExclusive }, stage) => {
    const pauses = schedule.batchStarts
      .filter((start) => start.stage === stage)
      .map(({ circuit }) => rollouts.findIndex((one) => one.circuit === circuit))
      .map((rollout) => ({
        rollout,
        maxFailures: rollouts[rollout]!.maxFailures - (rollouts[rollout]!.failedInPlan ?? 0),
        milliseconds: rollouts[rollout]!.pause,
      }))
      .filter(({ milliseconds, maxFailures }) => milliseconds > 0 && maxFailures >= 0);
    return {
      shards: shards.map((id) => ids.indexOf(id)).sort((a, b) => a - b),
      ...(isExclusive && { isExclusive }),
      ...(approvalStages.includes(stage) && { needsApproval: true }),
      ...(pauses.length > 0 && { pauses }),
    };
  });
}

const unstableValuesError = (shards: readonly string[]): Diagnostic =>
  errorDiagnostic(
    "shard-values-unstable",
    "Values of other shards keep changing",
    `After ${maxRounds} planning rounds, the values that ${shards.slice(0, 5).join(", ")} ${shards.length === 1 ? "reads" : "read"} from other shards have changed again. A referenced object may be changing on its host. Plan again when it is stable, or remove the reference to it.`,
  );
