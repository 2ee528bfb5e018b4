/** @module The activity that completes the history record of an apply whose client has not done so. */
import { version } from "../../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import {
  ApplyEventRecorder,
  type ChangeGroup,
  findRecordSummary,
  getApplyOperation,
  groupChanges,
  type HistoryStore,
  listAppliedChanges,
  listErrorTitles,
  mergeChangeGroups,
  saveRecord,
} from "../../history/index.ts";
import { embeddedEngine, isComplete, planHasChanges } from "../../index.ts";
import { initialCheckpoint, mergeOutcomes } from "../../sharded-run/index.ts";
import type { ActivityContext } from "./activity-context.ts";
import { createEventReader } from "./event-log.ts";
import type { RunStatus } from "./protocol.ts";
import { splitUser } from "./run-request.ts";

/**
 * Replaces the client's record of a run that has ended, or creates one if another person has approved the run. It reads
 * the plan and the events of one shard at a time.
 */
export async function recordRun(
  { records, request, project }: Pick<ActivityContext, "records" | "request" | "project">,
  history: HistoryStore,
  { plan: digest, result }: Pick<RunStatus, "plan" | "result">,
): Promise<void> {
  if (request.history === undefined) return;
  const { shards, combined } = await records.readPlan(digest!);
  const groups: ChangeGroup[] = [];
  const errors: Diagnostic[] = [];
  let operation: string | undefined;
  let hasSucceeded = result === "applied";
  for (const [id, references] of shards) {
    const plan = (await records.readBlob(references.plan)).plan!;
    const checkpoint = (await records.read("checkpoints", id))?.record ?? initialCheckpoint;
    const outcome = mergeOutcomes([{ plan, checkpoint }], { plan, schedule: combined.schedule }, project);
    hasSucceeded &&= isComplete(outcome) && !hasErrors(outcome.diagnostics);
    errors.push(...outcome.diagnostics.filter(({ severity }) => severity === "error").slice(0, 100));
    if (!planHasChanges(plan)) continue;
    operation = getApplyOperation(plan);
    const events = new ApplyEventRecorder();
    await createEventReader(records, "apply", (event) => events.event(event), id)();
    groups.push(...groupChanges(listAppliedChanges(plan, events, outcome)));
  }
  // Like a client, a worker records no run without changes.
  if (operation === undefined) return;
  const { id, planTime: started, workspace, user } = request;
  const earlier = await findRecordSummary(history, id);
  const header = {
    ...{ id, operation, started, workspace, version, ...splitUser(user) },
    ...({ command: [], engine: embeddedEngine.name, approval: "signature" } as const),
    ...earlier,
    status: hasSucceeded ? "succeeded" : result === "cancelled" ? "interrupted" : "failed",
    finished: new Date().toISOString(),
    errors: listErrorTitles(errors, project),
  } as const;
  await saveRecord(history, header, mergeChangeGroups(groups));
}
