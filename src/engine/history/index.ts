/** @module The public interface of the run history: recording runs, and finding and reading their records. */
export { ApplyEventRecorder } from "../json/index.ts";
export { describeProcedureMaintenance } from "../maintenance/procedure-maintenance.ts";
export {
  type ApplyDescription,
  type ApplyRecorder,
  createApplyRecorder,
  getApplyOperation,
  listAppliedChanges,
} from "./apply-recorder.ts";
export { findRuns, type RunRecord, type UnreadableRecord } from "./find-runs.ts";
export type { HistoryStore } from "./history-store.ts";
export { createMaintenanceStore } from "./maintenance-store.ts";
export { type HistoryLocation, openHistory } from "./open-history.ts";
export { readRunById } from "./read-run-by-id.ts";
export { describeStoreError } from "./record-format.ts";
export { reencryptHistory } from "./reencrypt-history.ts";
export {
  type ChangeGroup,
  groupChanges,
  mergeChangeGroups,
  type RecordedChange,
  type RunApproval,
  type RunSummary,
} from "./run-record.ts";
export {
  findRecordSummary,
  listErrorTitles,
  type RunDescription,
  removeExpiredRecords,
  saveRecord,
  startRecording,
} from "./run-recording.ts";
