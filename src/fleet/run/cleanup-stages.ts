/** @module Determines the stages that a cancelled procedure still passes through, so that its `finally` steps run. */
import type { CombinedPlan, loadForCombining } from "../shard-engine/index.ts";
import type { StageSummary } from "./protocol.ts";

/**
 * Returns the `cleanupFrom` field of a stage. The `finally` steps of a host end its rollout batch, and those with
 * `run_once` end the whole run.
 */
export function findCleanupStart(
  { resources }: NonNullable<ReturnType<typeof loadForCombining>["loaded"]>,
  { batchStarts }: CombinedPlan["schedule"],
  stage: number,
): Pick<StageSummary, "cleanupFrom"> {
  const steps = [...resources.values()].flatMap(({ resource: { origin } }) =>
    origin?.procedure?.phase === "finally" ? origin : [],
  );
  if (steps.length === 0) return {};
  const batch = steps.some(({ runOnce }) => runOnce)
    ? undefined
    : batchStarts.findLast((start) => start.stage <= stage);
  return { cleanupFrom: batch?.stage ?? 0 };
}
