/**
 * @module Plans and applies the shards of a fleet with the embedded engine. This code neither stores its results nor
 * decides where it runs. `docs/dev/sharded-runs.md` describes how the parts fit together.
 */

export type { FleetRunOptions } from "../../engine/engine.ts";
export type { CleanupOptions } from "../../engine/procedure/procedure-run.ts";
export { applyStage } from "./apply-stage.ts";
export { ExportCollector } from "./export-collector.ts";
export { decodeGraph, encodeGraph } from "./graph-codec.ts";
export { loadForCombining } from "./load-for-combining.ts";
export { countFailedHosts, mergeOutcomes } from "./merge-outcomes.ts";
export { mergeDiagnostics, mergePlans } from "./merge-plans.ts";
export { type CombinedPlan, PlanCombiner } from "./plan-combiner.ts";
export { createFailedShardPlan, type PlanShardResult, planShard } from "./plan-shard.ts";
export type { ImportName, ShardNeeds, ShardPlan, ShardRecording, SharedChange } from "./shard-plan.ts";
export type { EventLog, FleetRunSettings, ShardRunOptions } from "./shard-run-options.ts";
export { listSourceFiles } from "./source-files.ts";
export {
  initialCheckpoint,
  type StageCheckpoint,
  type StageEffects,
  withFatalErrors,
} from "./stage-checkpoint.ts";
export { hasUnfinishedStage } from "./stage-journal.ts";
