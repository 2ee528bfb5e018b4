/** @module The public interface of the run history: recording runs, and finding and reading their records. */
export { describeProcedureMaintenance } from "../maintenance/procedure-maintenance.ts";
export {
  type ApplyDescription,
  type ApplyRecorder,
  createApplyRecorder,
  getApplyOperation,
} from "./apply-recorder.ts";
export { checkCheckout } from "./check-checkout.ts";
export {
  type CheckError,
  type CheckSummary,
  countHosts,
  type Finding,
  type FindingState,
  findingStates,
  freezeStep,
  listHosts,
  mergeSummaries,
  summarizeDrift,
  summarizeErrors,
  toRecordedCheck,
  withLastKnownDrift,
} from "./check-summary.ts";
export { findChanges, type SkippedRecords } from "./find-changes.ts";
export { findRuns, type RunRecord, type UnreadableRecord } from "./find-runs.ts";
export type { HistoryStore } from "./history-store.ts";
export {
  type CheckTotals,
  type HostState,
  type HostStatus,
  type HostsStatus,
  hostStates,
  problemStates,
} from "./host-status-builder.ts";
export { createMaintenanceStore } from "./maintenance-store.ts";
export { findPreviousBackend, migrateHistory } from "./migrate-history.ts";
export { type HistoryLocation, openHistory } from "./open-history.ts";
export { readHostsStatus } from "./read-hosts-status.ts";
export { readRunById } from "./read-run-by-id.ts";
export { describeStoreError } from "./record-format.ts";
export { reencryptHistory } from "./reencrypt-history.ts";
export type { ChangeGroup, RecordedChange, RunSummary } from "./run-record.ts";
export { type RunDescription, recordCheck, startRecording } from "./run-recording.ts";
export { WorkerHistory } from "./worker-history.ts";
