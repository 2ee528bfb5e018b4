/**
 * @module Saves the state during a run. Each completed change is appended to the journal immediately, and the journal
 * is periodically folded (merged) into the state. A killed process therefore loses no changes, and the total write time
 * grows linearly with the number of instances.
 */

import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { DisplayableError } from "../../diagnostics/internal-error.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { type InstanceKey, instanceAddress, resourceAddress } from "../../values/address.ts";
import type { Utf8Chunks } from "./encode-text.ts";
import { writeErroredState } from "./errored-state.ts";
import {
  beginLine,
  foldedLine,
  headerLine,
  listUnfinishedLines,
  noteLine,
  outputsLine,
  putLine,
  removeLine,
  settleLine,
  updateLine,
} from "./journal/journal.ts";
import { type UnrecordedChange, UnrecordedChanges } from "./journal/unrecorded-changes.ts";
import { withShardedMarker } from "./sharded-marker.ts";
import type { MutableState, StateFile, StateInstance, StateOutput, UnmanagedStateResource } from "./state.ts";
import { BackendError, type StateBackend } from "./state-backend.ts";
import type { StateStore, StateVersionIdentity } from "./store.ts";
import type { UnfinishedChanges } from "./unfinished-changes.ts";
import { serializeState } from "./write-state.ts";

/**
 * Each 500 bytes of state add one millisecond to the interval between state writes. With a fixed interval, the total
 * write time would grow quadratically with the size of the state.
 */
const bytesPerMillisecond = 500;

export class StateStoreWriter implements StateStore {
  readonly state: MutableState;
  readonly begun: UnfinishedChanges;
  readonly file: StateFile;
  problem: Diagnostic | undefined;
  needsReencryption = false;
  notes: string[] = [];
  readonly #backend: StateBackend;
  #lineage: string;
  #serial: number;
  /** Returns the hash of the state when this run last read or wrote it. It is used to detect writes by other programs. */
  #getHash: () => string;
  /** Whether this run has appended to the journal since it was last compacted. */
  #isJournalUsed = false;
  /** Whether the journal's header line has been written. */
  #headed = false;
  #changed = false;
  #backedUp = false;
  readonly #unrecorded = new UnrecordedChanges();
  #timer: NodeJS.Timeout | undefined;
  /** The size in bytes of the most recently encoded state. */
  #size = 0;
  #folding: Promise<void> = Promise.resolve();
  #requiredWrite: Promise<void> | undefined;
  #isWriteQueued = false;

  constructor(
    backend: StateBackend,
    file: StateFile,
    state: MutableState,
    getHash: () => string,
    begun: UnfinishedChanges,
  ) {
    this.begun = begun;
    this.#backend = backend;
    this.file = file;
    this.state = state;
    this.#lineage = file.lineage === "" ? randomUUID() : file.lineage;
    this.#serial = file.serial;
    this.#getHash = getHash;
  }

  get identity(): StateVersionIdentity {
    return {
      lineage: this.#getHash() === "none" ? "" : this.#lineage,
      serial: this.#serial,
      hash: this.#getHash(),
    };
  }

  get hasRemoteJournal(): boolean {
    return this.#backend.journal.isRemote === true;
  }

  get mayLoseJournal(): boolean {
    return this.#backend.isRemote && !this.hasRemoteJournal;
  }

  get isSaved(): boolean {
    return !this.#changed;
  }

  begin(type: string, name: string, instance: StateInstance, module = ""): void {
    this.begun.begin(type, name, instance, module);
    this.#append(() => beginLine({ module, type, name }, instance));
  }

  beginUpdate(resource: string, key: InstanceKey): void {
    this.begun.beginUpdate(resource, key);
    this.#append(() => updateLine(resource, key));
  }

  settle(resource: string, key: InstanceKey): void {
    this.begun.end(resource, key);
    this.#append(() => settleLine(resource, key));
  }

  put(type: string, name: string, instance: StateInstance, module = ""): void {
    this.state.put(type, name, instance, module);
    if (instance.deposed === undefined) this.begun.end(resourceAddress({ module, type, name }), instance.key);
    const address = instanceAddress(resourceAddress({ module, type, name }), instance.key);
    const line = () => putLine({ module, type, name }, instance);
    this.#change(line, { address, instance, action: "applied", line });
  }

  remove(resource: string, key: InstanceKey, deposed?: string): void {
    const instance = this.state.resources.get(resource)?.instances.get(key);
    this.state.remove(resource, key, deposed);
    if (deposed === undefined) this.begun.end(resource, key);
    const line = () => removeLine(resource, key, deposed);
    this.#change(line, { address: instanceAddress(resource, key), instance, action: "removed", line });
  }

  setOutputs(outputs: ReadonlyMap<string, StateOutput>): void {
    this.state.setOutputs(outputs);
    this.#change(() => outputsLine(outputs));
  }

  setCheckResults(text: string): void {
    this.state.setCheckResults(text);
    this.#changed = true;
  }

  setSharded(isSharded: boolean): void {
    this.state.setUnmanagedResources({ foreign: withShardedMarker(this.file, isSharded).foreign });
    this.#changed = true;
  }

  setBarriers(barriers: readonly UnmanagedStateResource[]): void {
    this.state.setUnmanagedResources({ barriers });
    this.#changed = true;
  }

  addNote(note: string): void {
    this.notes.push(note);
    this.#append(() => noteLine(note));
  }

  clearNotes(): void {
    this.#isJournalUsed ||= this.notes.length > 0;
    this.notes = [];
  }

  reencrypt(): void {
    this.#changed ||= this.needsReencryption;
  }

  requireInBackend(): void {
    if (!this.mayLoseJournal || this.#isWriteQueued) return;
    this.#isWriteQueued = true;
    this.#folding = this.#folding.then(async () => {
      // The hosts that start in the same tick share one write.
      await setImmediate();
      this.#isWriteQueued = false;
      await this.#fold("required");
    });
    this.#requiredWrite = this.#folding;
  }

  async durable(): Promise<void> {
    if (this.#requiredWrite !== undefined) await this.#requiredWrite;
    // Each retry could take until a timeout. The lines are kept locally, and closing the store tries once more.
    if (this.hasRemoteJournal && this.problem !== undefined) return;
    await this.#backend.journal.flush().catch((error: unknown) => this.#fail(error));
  }

  async close(): Promise<readonly Diagnostic[]> {
    clearTimeout(this.#timer);
    await this.#folding;
    if (this.#changed) await this.#fold("last");
    if (this.#changed) this.#unrecorded.retry((line) => this.#appendOrThrow(line));
    await this.#backend.journal.close();
    const isJournalUsed = this.#isJournalUsed;
    if (isJournalUsed && !this.#changed) await this.#shorten();
    const warnings = isJournalUsed ? (this.#backend.journal.listWarnings?.() ?? []) : [];
    const problems = [this.problem, this.#unrecorded.problem(this.#backend)];
    return [...warnings, ...problems.filter((problem) => problem !== undefined)];
  }

  /**
   * Saves the changes recovered from a killed run's journal to the state. Then compacts the journal so that only
   * unfinished creates and updates remain.
   */
  async recoverJournal(lineage: string, changed: boolean): Promise<readonly Diagnostic[]> {
    if (this.file.lineage === "" && lineage !== "") this.#lineage = lineage;
    if (changed) {
      this.#changed = true;
      this.#headed = true;
      await this.#fold("last");
    }
    await this.#backend.journal.close();
    if (!this.#changed) await this.#shorten();
    return this.problem === undefined ? [] : [this.problem];
  }

  /**
   * Rewrites the journal with only the notes and the unfinished changes, or deletes it if there are none. All
   * completed changes must already be saved to the state.
   */
  async #shorten(): Promise<void> {
    const open = [...listUnfinishedLines(this.begun), ...this.notes.map(noteLine)];
    try {
      await this.#backend.journal.replace(open.length === 0 ? [] : [this.#header(), ...open]);
      this.#isJournalUsed = false;
      this.#headed = open.length > 0;
    } catch (error) {
      this.#fail(error);
    }
  }

  #change(line: () => string, change?: UnrecordedChange): void {
    this.#changed = true;
    const interval = Math.max(this.#backend.foldInterval, this.#size / bytesPerMillisecond);
    this.#timer ??= setTimeout(() => this.#foldSoon(), interval);
    const isRecorded = this.#append(line);
    if (change === undefined) return;
    if (isRecorded) this.#unrecorded.settle(change.address);
    else this.#unrecorded.note(change);
  }

  /**
   * Appends a line to the journal and returns true on success. The write is attempted even if an earlier one failed,
   * because the line may be the only record of a change.
   */
  #append(line: () => string): boolean {
    try {
      this.#appendOrThrow(line());
      return true;
    } catch (error) {
      this.#fail(error);
      return false;
    }
  }

  #appendOrThrow(line: string): void {
    const { journal } = this.#backend;
    if (!this.#headed) journal.append(this.#header());
    this.#headed = true;
    this.#isJournalUsed = true;
    journal.append(line);
  }

  #header(): string {
    return headerLine({ lineage: this.#lineage, serial: this.#serial, hash: this.#getHash() });
  }

  #foldSoon(): void {
    this.#folding = this.#folding.then(() => (this.#changed ? this.#fold("periodic") : undefined));
  }

  /**
   * Writes the current state to the backend. A failure is stored in `problem` instead of being thrown, and the journal
   * is kept.
   */
  async #fold(write: "periodic" | "required" | "last"): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#changed = false;
    const serial = this.#serial + 1;
    const parts = serializeState(this.state.toFile({ serial, lineage: this.#lineage }));
    let content: Utf8Chunks | undefined;
    try {
      content = this.#backend.encode(parts);
      this.#size = content.size;
      // Write the new state's hash to the journal before writing the state itself. After a crash, the next run compares
      // the hashes to find out whether the write succeeded. Nothing may be awaited before this line is appended, because
      // it would then follow changes that the content lacks.
      if (this.#headed) this.#appendOrThrow(foldedLine(content.hash));
      await this.#checkUntouched();
      await this.#backend.journal.flush();
      await this.#backUp();
      await this.#backend.write(content);
      this.#serial = serial;
      this.needsReencryption = false;
      const { hash } = content;
      this.#getHash = () => hash;
      this.#unrecorded.clear();
    } catch (error) {
      this.#changed = true;
      // Nothing waits for a periodic write. The journal still has every change, and the next write will retry.
      if (error instanceof BackendError && write === "periodic" && content !== undefined) return;
      this.#fail(error);
      if (
        write === "last" &&
        content !== undefined &&
        error instanceof BackendError &&
        !this.#backend.isShard
      )
        await this.#keepHere(content);
    }
  }

  async #checkUntouched(): Promise<void> {
    if ((await this.#backend.readCurrentHash()) !== this.#getHash())
      throw new DisplayableError("another program modified the state during this run");
  }

  /** Backs up the previous state before this run's first write. */
  async #backUp(): Promise<void> {
    if (this.#backedUp) return;
    await this.#backend.backUp();
    this.#backedUp = true;
  }

  /** Writes the state to `errored.tfstate`, as OpenTofu does if the backend cannot save it. */
  async #keepHere({ bytes }: Utf8Chunks): Promise<void> {
    const kept = await writeErroredState(bytes);
    const { problem } = this;
    if (problem !== undefined) this.problem = { ...problem, detail: `${problem.detail}\n\n${kept}` };
  }

  #describeRecovery(): string {
    const { name, isRemote } = this.#backend.journal;
    if (this.#backend.isShard)
      return `No further changes were started. The next attempt or run continues from ${name}.`;
    return isRemote
      ? `No further changes were started. Changes that could not be saved are recorded in ${name}. When the backend is available again, rerun the command in this directory to save them and to continue.`
      : `The changes of this run are recorded in ${name}. When the backend is available again, rerun the command in this directory to save them.`;
  }

  #fail(error: unknown): void {
    const { name, journal } = this.#backend;
    if (error instanceof BackendError) {
      this.problem ??= errorDiagnostic(
        "state-write-failed",
        "Failed to save state",
        `${error.message} ${this.#describeRecovery()}`,
      );
      return;
    }
    this.problem ??= errorDiagnostic(
      "state-write-failed",
      "Failed to save state",
      `${name}: ${systemErrorSentence(error)} No further changes were started. Completed changes are recorded in ${journal.name}, unless writing to that file also failed.`,
    );
  }
}
