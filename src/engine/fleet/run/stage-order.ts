/**
 * @module Checks that the earlier stages of a run have finished, and reads their effects. Access to Temporal must not be
 * enough to skip a stage, and access to the backend must not be enough to hide a failure from the later ones.
 */
import type { StageCheckpoint, StageEffects } from "../../sharded-run/index.ts";
import { BackendError } from "../../state/state-backend.ts";
import { mapLimited } from "./map-limited.ts";
import type { EffectCounts, FleetPlan, RunRecords } from "./run-records.ts";

/**
 * Returns the number of effects that each shard has stored before a stage. The records are read instead of listed, because
 * only their content is authenticated.
 *
 * @throws BackendError if the shard has no part in the stage, or if the previous stage has not finished
 */
export async function readEarlierStages(
  records: RunRecords,
  { combined: { stages } }: FleetPlan,
  id: string,
  stage: number,
): Promise<EffectCounts> {
  const previous = stages.findLastIndex(({ shards }, index) => index < stage && shards.length > 0);
  const counts = await readFinishedStage(records, previous, stages[previous]?.shards ?? []);
  if (counts !== undefined && stages[stage]?.shards.includes(id)) return counts;
  throw new BackendError(
    "stage-out-of-order",
    "Stage is out of order",
    `Stage ${stage + 1} was requested for the shard ${id}, but the shard has no part in it or an earlier stage has not finished. Start a new run.`,
  );
}

/** The stage that a process has last found to be finished. Every shard of the next stage needs it. */
const lastFinished = new WeakMap<RunRecords, { readonly key: string; readonly counts: EffectCounts }>();

/** Returns undefined unless all the shards have finished the stage. */
async function readFinishedStage(
  records: RunRecords,
  stage: number,
  shards: readonly string[],
): Promise<EffectCounts | undefined> {
  const key = `${stage} ${shards.join()}`;
  const known = lastFinished.get(records);
  if (known?.key === key) return known.counts;
  const finished = await mapLimited(shards, (shard) => records.read("finished", `${stage}/${shard}`));
  if (finished.includes(undefined)) return undefined;
  const counts = new Map<string, number>();
  for (const [shard, count] of finished.flatMap((stored) => [...stored!.record]))
    counts.set(shard, Math.max(count, counts.get(shard) ?? 0));
  lastFinished.set(records, { key, counts });
  return counts;
}

/** Records that a shard has finished a stage, and passes the counts on to the next stage. */
export async function markStageFinished(
  records: RunRecords,
  { id, stage }: { readonly id: string; readonly stage: number },
  earlier: EffectCounts,
  { effects }: StageCheckpoint,
): Promise<void> {
  const counts = effects.length === 0 ? earlier : new Map(earlier).set(id, effects.length);
  await records.write("finished", `${stage}/${id}`, counts);
}

/**
 * Returns the effects of the other shards.
 * @throws BackendError if any shard has fewer effects than the earlier stages have recorded
 */
export async function readForeignEffects(
  records: RunRecords,
  { id, checkpoint }: { readonly id: string; readonly checkpoint: StageCheckpoint },
  expected: EffectCounts,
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
