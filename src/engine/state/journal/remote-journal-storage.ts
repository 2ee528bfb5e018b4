/**
 * @module Stores a journal in a remote backend, so that a run on another machine can recover it.
 *
 * Every line is also appended to a local file. While the backend works, that file is `.NAME.copy.journal`, which only
 * the provider reads, to stop a plain OpenTofu run in the same directory. If the backend fails, the file is renamed to
 * `.NAME.journal`, from which the next run recovers. Versions without a remote journal used that name too.
 * The journal of a shard has no local files.
 */
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { journalPath } from "../../../platform/files/state-paths.ts";
import { rename, rm } from "../../../platform/files/write.ts";
import { BackendError } from "../state-backend.ts";
import { createFileJournalStorage } from "./file-journal-storage.ts";
import { JournalFile } from "./journal-file.ts";
import { type JournalStorage, joinLines } from "./journal-storage.ts";
import { SegmentLog } from "./segment-log.ts";
import { JournalAccessError, type SegmentStore } from "./segment-store.ts";

/**
 * The minimum time in milliseconds between the starts of two writes while several hosts are being changed. Without it,
 * a fast backend would receive nearly one request per line.
 */
const groupInterval = 25;

/** The number of waiting callers from which a write is delayed. One host has at most two: a result and an intent. */
const minGroupSize = 3;

export class RemoteJournalStorage implements JournalStorage {
  readonly isRemote = true;
  readonly #remoteName: string;
  readonly #log: SegmentLog;
  /** The local files. The fallback exists only if it has lines that the backend may lack. */
  readonly #local: { readonly copyPath: string; readonly fallback: JournalStorage } | undefined;
  #file: JournalFile | undefined;
  /** Whether the local file currently has the name of the fallback. */
  #usesFallback = false;
  /** The lines of the existing journal, until this run has copied them to its own generation. */
  #inherited: readonly string[] = [];
  /** Whether this run has written a generation of its own, to which it can append. */
  #hasGeneration = false;
  #pending: string[] = [];
  /** The lines of a write that is in progress or has failed. A retry must send exactly these lines. */
  #sending: readonly string[] = [];
  /** The reason why the backend cannot store a journal with these credentials. */
  #denial: JournalAccessError | undefined;
  /** The write in progress. */
  #current: Promise<void> | undefined;
  /** The write that starts after the current one, and the number of callers that wait for it. */
  #next: { readonly done: Promise<void>; callers: number } | undefined;
  #lastWrite = { start: 0, callers: 0 };

  /** @param localPath the base path from which the names of the local files are derived, or undefined to use none */
  constructor(store: SegmentStore, localPath: string | undefined) {
    this.#remoteName = store.name;
    this.#log = new SegmentLog(store);
    if (localPath === undefined) return;
    this.#local = {
      copyPath: journalPath(`${localPath}.copy`),
      fallback: createFileJournalStorage(journalPath(localPath)),
    };
  }

  get #copyPath(): string {
    return this.#local!.copyPath;
  }

  get #fallback(): JournalStorage {
    return this.#local!.fallback;
  }

  get name(): string {
    return this.#usesFallback ? this.#fallback.name : this.#remoteName;
  }

  /** Returns a warning if the journal is only stored locally because a permission is missing. */
  listWarnings(): readonly Diagnostic[] {
    if (this.#denial === undefined) return [];
    return [
      warningDiagnostic(
        "state-journal-local",
        "State journal is not stored in the backend",
        `Conn3x kept the journal in ${this.#fallback.name}. If a run is killed, a run in another directory may repeat its commands and miss its handlers. ${this.#denial.message}`,
      ),
    ];
  }

  /** Deletes the local copy that a killed run left behind. The caller must hold the state lock. */
  removeStaleCopy(): Promise<void> {
    // If the file cannot be deleted, the first append reports the cause.
    return rm(this.#copyPath, { force: true }).catch(() => undefined);
  }

  async read(): Promise<readonly string[] | undefined> {
    const remote = await this.#log.read().catch((error: unknown) => this.#acceptDenial(error));
    const local = await this.#local?.fallback.read();
    const isConflict =
      local !== undefined && remote?.some((line, i) => i < local.length && line !== local[i]);
    if (isConflict) throw this.#createConflictError();
    this.#usesFallback = local !== undefined && local.length >= (remote?.length ?? 0);
    const lines = this.#usesFallback ? local : remote;
    this.#inherited = lines ?? [];
    this.#hasGeneration = false;
    return lines;
  }

  append(line: string): void {
    if (this.#file === undefined && this.#local !== undefined) {
      if (this.#denial !== undefined) this.#usesFallback = true;
      const file = new JournalFile(this.#usesFallback ? this.#fallback.name : this.#copyPath);
      this.#file = file;
      if (file.isEmpty) for (const piece of joinLines(this.#inherited)) file.append(piece);
    }
    this.#file?.append(`${line}\n`);
    if (this.#denial === undefined) this.#pending.push(line);
  }

  flush(): Promise<void> {
    if (this.#denial !== undefined) return this.#file?.durable() ?? Promise.resolve();
    if (this.#isIdle) return Promise.resolve();
    if (this.#pending.length === 0 && this.#current !== undefined) return this.#current;
    this.#next ??= { done: this.#writeAfter(this.#current), callers: 0 };
    this.#next.callers++;
    return this.#next.done;
  }

  get #isIdle(): boolean {
    return this.#pending.length === 0 && this.#sending.length === 0;
  }

  async #writeAfter(previous: Promise<void> | undefined): Promise<void> {
    await previous?.catch(() => undefined);
    // Let the tasks that the previous write has released add their lines.
    await nextTurn();
    const wait = this.#lastWrite.start + groupInterval - performance.now();
    if (wait > 0 && Math.max(this.#lastWrite.callers, this.#next!.callers) >= minGroupSize) await delay(wait);
    this.#lastWrite = { start: performance.now(), callers: this.#next!.callers };
    this.#next = undefined;
    if (this.#denial !== undefined || this.#isIdle) return this.flush();
    this.#current = this.#write();
    await this.#current;
  }

  async #write(): Promise<void> {
    try {
      if (this.#sending.length === 0) this.#sending = this.#pending.splice(0);
      else if (this.#pending.length > 0) {
        await this.#send();
        this.#sending = this.#pending.splice(0);
      }
      await this.#send();
      if (this.#usesFallback) await this.#renameLocalFile(false);
    } catch (error) {
      if (this.#local === undefined) throw error;
      if (!this.#usesFallback) await this.#renameLocalFile(true);
      await this.#file?.durable();
      if (this.#hasGeneration) throw error;
      this.#acceptDenial(error);
    } finally {
      this.#current = undefined;
    }
  }

  async #send(): Promise<void> {
    if (this.#hasGeneration) await this.#log.append(this.#sending);
    else await this.#log.start([...this.#inherited, ...this.#sending]);
    this.#hasGeneration = true;
    this.#inherited = [];
    this.#sending = [];
  }

  async #renameLocalFile(toFallback: boolean): Promise<void> {
    if (toFallback) await rename(this.#copyPath, this.#fallback.name);
    else await rename(this.#fallback.name, this.#copyPath);
    this.#usesFallback = toFallback;
  }

  async replace(lines: readonly string[]): Promise<void> {
    await this.close();
    if (lines.length > 0 && this.#denial === undefined)
      await this.#log.start(lines).catch((error: unknown) => this.#acceptDenial(error));
    this.#hasGeneration = lines.length > 0 && this.#denial === undefined;
    if (!this.#hasGeneration) await this.#removeRemote();
    this.#usesFallback = this.#denial !== undefined && lines.length > 0;
    if (this.#local !== undefined) {
      await this.#fallback.replace(this.#usesFallback ? lines : []);
      await createFileJournalStorage(this.#copyPath).replace(this.#usesFallback ? [] : lines);
    }
    this.#inherited = [];
    this.#pending = [];
    this.#sending = [];
  }

  /** Removes the journal in the backend. A journal that is readable but cannot be removed is an error. */
  async #removeRemote(): Promise<void> {
    const mayExist = this.#denial === undefined || (await this.#log.read().catch(() => undefined));
    if (mayExist) await this.#log.remove();
  }

  async close(): Promise<void> {
    // A failure moves the lines to the fallback, and the caller's own flush or state write reports it.
    await this.flush().catch(() => undefined);
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  /** Switches to the local journal if the error is a missing permission, and rethrows any other error. */
  #acceptDenial(error: unknown): undefined {
    if (!(error instanceof JournalAccessError) || this.#local === undefined) throw error;
    this.#denial = error;
    return undefined;
  }

  #createConflictError(): BackendError {
    const { name } = this.#fallback;
    return new BackendError(
      "state-journal-conflict",
      "Two runs have left a state journal",
      `${name} records changes that a run in this directory could not save, and ${this.#remoteName} records the changes of another run. Conn3x cannot merge them, and changed neither. To continue with the journal in the backend, run "mv ${name} ${name}.saved". Review the next plan, because the commands of the run in this directory may run again.`,
    );
  }
}
