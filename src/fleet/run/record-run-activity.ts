/** @module The activity that completes the history record of an apply whose client has not done so. */
import { type HistoryStore, WorkerHistory } from "../../engine/history/index.ts";
import type { EventSink } from "../../engine/index.ts";
import { initialCheckpoint, mergeOutcomes } from "../shard-engine/index.ts";
import type { ActivityContext } from "./activity-context.ts";
import { createEventReader } from "./event-log.ts";
import type { RunStatus } from "./protocol.ts";

/** Records a run that has ended. It reads the plan and the events of one shard at a time. */
export async function recordRun(
  { records, request, project }: Pick<ActivityContext, "records" | "request" | "project">,
  history: HistoryStore,
  digest: string,
  result: RunStatus["result"],
): Promise<void> {
  if (request.history === undefined) return;
  const { shards, combined } = await records.readPlan(digest);
  async function* readShards() {
    for (const [id, references] of shards) {
      const plan = (await records.readBlob(references.plan)).plan!;
      const checkpoint = (await records.read("checkpoints", id))?.record ?? initialCheckpoint;
      const outcome = mergeOutcomes([{ plan, checkpoint }], { plan, schedule: combined.schedule }, project);
      yield {
        plan,
        outcome,
        readEvents: (events: EventSink) => createEventReader(records, "apply", events, id)(),
      };
    }
  }
  const status = result === "applied" ? "succeeded" : result === "cancelled" ? "interrupted" : "failed";
  await new WorkerHistory(history).recordApply(
    { ...request, started: request.planTime, status, project, reason: request.history.reason },
    readShards(),
  );
}
