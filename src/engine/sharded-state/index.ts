/**
 * @module The parts of the embedded engine with which `src/engine/fleet` assigns hosts to shards, moves instances between their
 * states, and runs the state commands on them. Only a configuration with a `fleet` block loads this file.
 */
export { runConsole } from "../embedded-engine.ts";
export type {
  ImportRequest,
  StateEditRequest,
  StateEditResult,
  StateLocationOptions,
  UnlockRequest,
  UnlockResult,
} from "../engine.ts";
export { importInstance } from "../import-instance.ts";
export { createFailedRun } from "../run.ts";
export { checkPushAllowed, editState, pushState } from "../state/edit.ts";
export { type PendingStateEdit, prepareMoves, prepareRemoval } from "../state/instance-edits.ts";
export { discardJournal } from "../state/journal/discard-journal.ts";
export { readState } from "../state/read-state.ts";
export { peekState } from "../state/read-without-lock.ts";
export { hasShardedMarker, withShardedMarker } from "../state/sharded-marker.ts";
export { MutableState } from "../state/state.ts";
export {
  listStateEntries,
  putStateEntry,
  removeStateEntry,
  type StateEntry,
} from "../state/state-entries.ts";
export type { StateStore } from "../state/store.ts";
export { checkProcedureZones, type FleetHosts, loadFleetHosts } from "./fleet-hosts.ts";
