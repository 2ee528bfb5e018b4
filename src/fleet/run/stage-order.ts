/**
 * @module Checks that the earlier stages of a run have finished, and reads their effects. Access to Temporal must not be
 * enough to skip a stage, and access to the backend must not be enough to hide a failure or a cancellation from the later ones.
 */

import { BackendError } from "../../engine/state/state-backend.ts";
import type { StageCheckpoint, StageEffects } from "../shard-engine/index.ts";
import { mapLimited } from "./map-limited.ts";
import type { FleetPlan, RunRecords, StageHistory } from "./run-records.ts";

/**
 * Returns the history of the stages before the given one. The records are read instead of listed, because
 * only their content is authenticated.
 *
 * @throws BackendError if the shard has no part in the stage, or if the previous stage has not finished
 */
export async function readEarlierStages(
  records: RunRecords,
  { combined: { stages } }: FleetPlan,
  id: string,
  stage: number,
): Promise<StageHistory> {
  const previous = stages.findLastIndex(({ shards }, index) => index < stage && shards.length > 0);
  const history = await readFinishedStage(records, previous, stages[previous]?.shards ?? []);
  if (history !== undefined && stages[stage]?.shards.includes(id)) return history;
  throw new BackendError(
    "stage-out-of-order",
    "Stage is out of order",
    `Stage ${stage + 1} was requested for the shard ${id}, but the shard has no part in it or an earlier stage has not finished. Start a new run.`,
  );
}

/** The stage that a process has last found to be finished. Every shard of the next stage needs it. */
const lastFinished = new WeakMap<RunRecords, { readonly key: string; readonly history: StageHistory }>();

/** Returns undefined unless all the shards have finished the stage. */
async function readFinishedStage(
  records: RunRecords,
  stage: number,
  shards: readonly string[],
): Promise<StageHistory | undefined> {
  const key = `${stage} ${shards.join()}`;
  const known = lastFinished.get(records);
  if (known?.key === key) return known.history;
  const finished = await mapLimited(shards, (shard) => records.read("finished", `${stage}/${shard}`));
  if (finished.includes(undefined)) return undefined;
  const parts = finished.map((stored) => stored!.record);
  const effectCounts = new Map<string, number>();
  for (const [shard, count] of parts.flatMap((part) => [...part.effectCounts]))
    effectCounts.set(shard, Math.max(count, effectCounts.get(shard) ?? 0));
  const history = { effectCounts, wasCancelled: parts.some(({ wasCancelled }) => wasCancelled) };
  lastFinished.set(records, { key, history });
  return history;
}

/** Records that a shard has finished a stage, and passes the history on to the next stage. */
export async function markStageFinished(
  records: RunRecords,
  { id, stage }: { readonly id: string; readonly stage: number },
  earlier: StageHistory,
  { effects, wasCancelled }: StageCheckpoint,
): Promise<void> {
  await records.write("finished", `${stage}/${id}`, {
    effectCounts:
      effects.length === 0 ? earlier.effectCounts : new Map(earlier.effectCounts).set(id, effects.length),
    wasCancelled: earlier.wasCancelled || wasCancelled === true,
  });
}

/**
 * Returns the effects of the other shards.
 * @throws BackendError if any shard has fewer effects than the earlier stages have recorded
 */
export async function readForeignEffects(
  records: RunRecords,
  { id, checkpoint }: { readonly id: string; readonly checkpoint: StageCheckpoint },
  { effectCounts: expected }: StageHistory,
): Promise<readonly StageEffects[]> {
  const shards = new Set([...(await records.list("effects")), ...expected.keys()]);
  const lists = await mapLimited([...shards], async (shard) => {
    const effects =
      shard === id ? checkpoint.effects : ((await records.read("effects", shard))?.record ?? []);
    if (effects.length >= (expected.get(shard) ?? 0)) return shard === id ? [] : effects;
    throw new BackendError(
      "stored-plan-invalid",
      "Stored plan is missing or was modified",
      `The backend no longer has all results of the earlier stages in the shard ${shard}. Check who can write to the backend, and start a new run.`,
    );
  });
  return lists.flat();
}
