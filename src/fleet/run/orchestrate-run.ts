/**
 * @module Orders the activities of a run. This code runs inside a Temporal workflow, so it must be deterministic and
 * must not import anything that performs I/O.
 */
import { findStopReason } from "../../host/rollout/host-batches.ts";
import { mapLimited } from "./map-limited.ts";
import type {
  CombinedPlanResult,
  RunEnvironment,
  RunInput,
  RunProgress,
  RunStatus,
  StageResult,
  StageSummary,
  StageTask,
} from "./protocol.ts";

type RunResult = NonNullable<RunStatus["result"]>;
type StatusReporter = (change: Partial<RunStatus>) => void;

/**
 * Plans all shards, waits for the approval and applies the plan stage by stage.
 *
 * @param progress a checkpoint from which to continue the apply
 * @returns the final status
 * @throws the error of an activity that has exhausted its retries, after the shards have been released
 */
export async function orchestrateRun(
  input: RunInput,
  environment: RunEnvironment,
  progress?: RunProgress,
): Promise<RunStatus> {
  let status: RunStatus =
    progress === undefined
      ? { phase: "planning", completedStages: 0 }
      : {
          phase: "applying",
          plan: progress.approval.plan,
          stages: progress.stages.length,
          completedStages: progress.completedStages,
        };
  const report: StatusReporter = (change) => {
    status = { ...status, ...change };
    environment.report(status);
  };
  let result: RunResult = "failed";
  report({});
  try {
    result = await (progress === undefined
      ? planAndApply(input, environment, report)
      : applyStages(input, environment, report, progress));
  } finally {
    const { run, shards } = input;
    await mapLimited(shards, ({ id, zone }) => environment.activities(zone).releaseShard({ run, shard: id }));
  }
  report({ phase: "finished", result });
  return status;
}

async function planAndApply(
  input: RunInput,
  environment: RunEnvironment,
  report: StatusReporter,
): Promise<RunResult> {
  const plan = await planShards(input, environment);
  if (plan === undefined) return "cancelled";
  if (plan.status !== "planned") return "failed";
  const planned = { plan: plan.digest, stages: plan.stages.length };
  if (input.operation === "plan") {
    report(planned);
    return "planned";
  }
  report({ ...planned, phase: "awaiting_approval" });
  const approval = await environment.waitForApproval(plan.digest);
  if (approval === undefined) return "cancelled";
  report({ phase: "applying" });
  return applyStages(input, environment, report, {
    approval,
    stages: plan.stages,
    completedStages: 0,
    results: [],
  });
}

async function applyStages(
  input: RunInput,
  environment: RunEnvironment,
  report: StatusReporter,
  progress: RunProgress,
): Promise<RunResult> {
  const { stages, completedStages, results } = progress;
  let { approval } = progress;
  const latest = new Map(results);
  for (const [index, stage] of stages.entries()) {
    if (index < completedStages) continue;
    if (index > completedStages)
      await environment.checkpoint?.({ approval, stages, completedStages: index, results: [...latest] });
    if (stage.needsApproval) {
      report({ phase: "awaiting_approval" });
      const further = await environment.waitForApproval(approval.plan);
      if (further === undefined) return "cancelled";
      approval = further;
      report({ phase: "applying" });
    }
    const pause = getPause(stage, [...latest.values()]);
    if (pause > 0) await environment.sleep(pause);
    const { cleanupFrom = Infinity } = stage;
    if (await environment.mayContinue())
      await applyStage(input, environment, stage, { stage: index, approval }, latest);
    else if (index <= cleanupFrom) return "cancelled";
    // A cancellation during the stage may have kept some of its shards from starting. The others return at once.
    if (index >= cleanupFrom && !(await environment.mayContinue()))
      await applyStage(input, environment, stage, { stage: index, approval, isCancelled: true }, latest);
    report({ completedStages: index + 1 });
    if ([...latest.values()].some(({ isFatal }) => isFatal)) return "failed";
  }
  if (!(await environment.mayContinue())) return "cancelled";
  return [...latest.values()].some(({ isIncomplete }) => isIncomplete) ? "incomplete" : "applied";
}

/** Plans in rounds until every shard has the values that it needs from the others. Returns undefined if cancelled. */
async function planShards(
  { run, shards, coordinatingZone }: RunInput,
  environment: RunEnvironment,
): Promise<CombinedPlanResult | undefined> {
  for (let round = 0; await environment.mayContinue(); round++) {
    const results = await mapLimited(shards, ({ id, zone }) =>
      environment.activities(zone).planShard({ run, shard: id, round }),
    );
    if (!(await environment.mayContinue())) break;
    if (results.some(({ status }) => status === "failed")) return { status: "failed" };
    const combined = await environment.activities(coordinatingZone).combinePlans({ run, round });
    if (!(await environment.mayContinue())) break;
    if (combined.status !== "incomplete") return combined;
  }
  return undefined;
}

/** Runs a stage on its shards, and stores each result in `latest` under the index of the shard. */
async function applyStage(
  { run, shards }: RunInput,
  environment: RunEnvironment,
  stage: StageSummary,
  task: Omit<StageTask, "run" | "shard">,
  latest: Map<number, StageResult>,
): Promise<void> {
  const apply = async (position: number): Promise<void> => {
    const { id, zone } = shards[position]!;
    latest.set(position, await environment.activities(zone).applyStage({ run, shard: id, ...task }));
  };
  if (stage.isExclusive) for (const position of stage.shards) await apply(position);
  else await mapLimited(stage.shards, apply);
}

/** Returns the time to wait before a stage, in milliseconds. */
const getPause = ({ pauses = [] }: StageSummary, results: readonly StageResult[]): number =>
  Math.max(
    0,
    ...pauses.map(({ rollout, maxFailures, milliseconds }) => {
      const failed = results.reduce((sum, { failedHosts }) => sum + (failedHosts[rollout] ?? 0), 0);
      return findStopReason(0, failed, maxFailures) === undefined ? milliseconds : 0;
    }),
  );
