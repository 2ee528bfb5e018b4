/** @module The interface through which a run reads and updates the stored state. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { InstanceKey } from "../../values/address.ts";
import type { MutableState, StateFile, StateInstance, StateOutput, UnmanagedStateResource } from "./state.ts";
import type { UnfinishedChanges } from "./unfinished-changes.ts";

/** Provides read and write access to a state and its crash recovery journal while the state lock is held. */
export interface StateStore {
  /** The current state. Modify it only through the methods of the store. */
  readonly state: MutableState;
  /** The state file as it was when the store was opened. */
  readonly file: StateFile;
  /** The lineage, serial and hash of the currently stored state. */
  readonly identity: StateVersionIdentity;
  /** The first error that occurred while saving. Once it is set, the run must not start any further changes. */
  readonly problem: Diagnostic | undefined;
  /**
   * The create and update operations that have started but not finished, either in this run or in a killed earlier run.
   */
  readonly begun: UnfinishedChanges;
  /**
   * Records that a resource is about to be created. Call it before changing the host, so that the next run can recover
   * if this run is killed.
   */
  begin(type: string, name: string, instance: StateInstance, module?: string): void;
  /** Records that a resource is about to be updated. Call it before changing the host. */
  beginUpdate(resource: string, key: InstanceKey): void;
  /** Records that a create or update ended without changing the host. */
  settle(resource: string, key: InstanceKey): void;
  /**
   * Stores an instance or a deposed object.
   *
   * @param module the address of the module instance. Defaults to the root module.
   */
  put(type: string, name: string, instance: StateInstance, module?: string): void;
  /** Removes an instance's current object, or one of its deposed objects if `deposed` is set. */
  remove(resource: string, key: InstanceKey, deposed?: string): void;
  setOutputs(outputs: ReadonlyMap<string, StateOutput>): void;
  /**
   * Stores the state's `check_results` field. It is not written to the crash recovery journal, because the next run
   * recomputes it.
   */
  setCheckResults(text: string): void;
  /** Adds or removes the marker of a sharded workspace. It is saved with the state, and not in the journal. */
  setSharded(isSharded: boolean): void;
  /** Replaces the barriers of the circuits. They are not written to the journal either. */
  setBarriers(barriers: readonly UnmanagedStateResource[]): void;
  /** The notes that this store has written, or that it has kept from the journal of an interrupted run. */
  readonly notes: readonly string[];
  /** Appends a note to the journal. It becomes durable together with the changes that precede it. */
  addNote(note: string): void;
  /** Makes {@link close} remove all notes from the journal. */
  clearNotes(): void;
  /** Whether the stored state still has a previous encryption method. */
  readonly needsReencryption: boolean;
  /** Makes {@link close} write the state even without changes, if it is stored with a previous encryption method. */
  reencrypt(): void;
  /** Whether the journal is stored in a remote backend, where a change survives a kill only after {@link durable}. */
  readonly hasRemoteJournal: boolean;
  /** Whether the state is remote but the journal is local, so that the next run may not find the journal. */
  readonly mayLoseJournal: boolean;
  /** If the journal may be lost, writes the whole state now, and makes {@link durable} wait. A failure sets {@link problem}. */
  requireInBackend(): void;
  /** Whether the stored state includes every change. */
  readonly isSaved: boolean;
  /** Resolves when all recorded changes have been flushed to disk or to the backend. A failure sets {@link problem}. */
  durable(): Promise<void>;
  /** Saves the state, and deletes the journal unless it still contains unfinished changes. */
  close(): Promise<readonly Diagnostic[]>;
}

/** Identifies one version of a stored state. */
export interface StateVersionIdentity {
  /** The lineage, or an empty string if no state is stored. */
  readonly lineage: string;
  readonly serial: number;
  /** The SHA-256 hash of the content, or `none` if no state is stored. */
  readonly hash: string;
}
