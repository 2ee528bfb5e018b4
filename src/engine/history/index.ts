/** @module The public interface of the run history: recording runs, and finding and reading their records. */
export { describeProcedureMaintenance } from "../maintenance/procedure-maintenance.ts";
export { type ApplyDescription, type ApplyRecorder, createApplyRecorder } from "./apply-recorder.ts";
export { findRuns, type RunRecord, type UnreadableRecord } from "./find-runs.ts";
export type { HistoryStore } from "./history-store.ts";
export { createMaintenanceStore } from "./maintenance-store.ts";
export { type HistoryLocation, openHistory } from "./open-history.ts";
export { readRunById } from "./read-run-by-id.ts";
export { describeStoreError } from "./record-format.ts";
export { reencryptHistory } from "./reencrypt-history.ts";
export type { ChangeGroup, RecordedChange, RunSummary } from "./run-record.ts";
export { type RunDescription, startRecording } from "./run-recording.ts";
export { WorkerHistory } from "./worker-history.ts";
