/**
 * @module The engine for configurations with a `fleet` block, and the parts of the commands `shards`, `runs` and `worker`.
 * Load this module only with `import()`, or from a command that is loaded in that way.
 */

export { checkProcedureZones, loadFleetHosts } from "./shards/fleet-hosts.ts";
export { defaultZone } from "../engine/evaluate/hosts/host-zones.ts";
export { BackendError } from "../engine/state/state-backend.ts";
export { createCheckActivities, storeCheckFailure, verifyCheck } from "./check/check-activities.ts";
export type { ShardFailures, ZoneCheckActivities } from "./check/check-protocol.ts";
export {
  type CheckResult,
  CheckStore,
  hasSameSelection,
  listScheduleNames,
  type NotifiedHosts,
  type Schedule,
  type ScheduleTiming,
} from "./check/check-store.ts";
export { finishCheck } from "./check/finish-check.ts";
export { formatFleetMetrics, type WorkspaceStatuses } from "./check/fleet-metrics.ts";
export { type CheckStatus, readFleetStatus } from "./check/fleet-status.ts";
export { listHostsByState, postHostChanges } from "./check/notify-webhook.ts";
export { postRunEvent, readWebhookUrl } from "./webhook.ts";
export { finishApply } from "./schedule/renew-schedules.ts";
export { signSchedule } from "./schedule/sign-schedule.ts";
export { startScheduledRun } from "./schedule/start-scheduled-run.ts";
export { fleetEngine } from "./fleet-engine.ts";
export {
  createActivityContext,
  createRunActivities,
  type RunActivityOptions,
} from "./run/create-run-activities.ts";
export { followRun } from "./run/follow-run.ts";
export type { Approval, RunEvent, RunStatus } from "./run/protocol.ts";
export { recordRun } from "./run/record-run-activity.ts";
export type { RunHandle } from "./run/run-handle.ts";
export { getShardWorkspace, type Shard } from "./shard.ts";
export { mergeShards } from "./shards/merge-shards.ts";
export { moveHosts } from "./shards/move-hosts.ts";
export { loadFleetLayout, missingFleetBlockError } from "./shards/select-shards.ts";
export { readShardMap, readShards } from "./shards/shard-map.ts";
export { ShardCommandError } from "./shards/shard-session.ts";
export { splitState } from "./shards/split-state.ts";
export { withStorage } from "./shards/with-storage.ts";
export { createFleetMaintenanceStore, moveDrainedHosts } from "./storage/fleet-maintenance-store.ts";
export type { FleetStorage } from "./storage/fleet-storage.ts";
export { openFleetStorage } from "./storage/open-fleet-storage.ts";
export { describeFailure, getFailureKey } from "./temporal/describe-failure.ts";
export { describeWorkflow, listWorkflows, type RunDescription } from "./temporal/describe-workflow.ts";
export { rethrowTrustError } from "./temporal/rethrow-trust-error.ts";
export { connectToTemporal, type TemporalClient } from "./temporal/temporal-client.ts";
export { TemporalSchedule } from "./temporal/temporal-schedule.ts";
export { readTemporalSettings } from "./temporal/temporal-settings.ts";
export { messageNames, workflowIdPrefix, workflowQueue } from "./temporal/workflow-contract.ts";
export { WorkflowRunHandle } from "./temporal/workflow-run-handle.ts";
export { signApproval, verifyApproval } from "./trust/approval.ts";
export { type BundledInputs, type OpenedBundle, openBundle, readBundledRequest } from "./trust/bundle.ts";
export { filterBundleReads } from "./trust/bundle-coverage.ts";
export type { BundledVariable } from "./trust/bundled-variables.ts";
export { loadSigner, type Signer } from "./trust/signer.ts";
export { TrustError } from "./trust/trust-error.ts";
export { recordAcceptance, requireAcceptance } from "./trust/zone-acceptance.ts";
export { loadWorkerPackage } from "./worker/load-worker-package.ts";
export type {
  ActivityCall,
  ActivityOutcome,
  MessageToProcess,
  MessageToWorker,
  PlainDiagnostic,
} from "./worker/process-messages.ts";
export { ProcessPool } from "./worker/process-pool.ts";
export { requireEncryption } from "./worker/require-encryption.ts";
export { startRunProcess } from "./worker/run-process.ts";
export { configureSdk, runWorker } from "./worker/run-worker.ts";
export { createWorkerLog, logDiagnostic, type WorkerLog, workerStartedMessage } from "./worker/worker-log.ts";
export { reportRun } from "./run/report-run.ts";
