/**
 * @module Records the progress within a stage as notes in the shard's state journal. A note becomes durable together with
 * the state changes that it describes, so the attempt that follows a killed worker knows which operations have ended,
 * which have not started, and which were interrupted.
 */

import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import type { ApplyContext } from "../../engine/apply/apply-context.ts";
import type { OutcomeLogEntry } from "../../engine/apply/apply-outcome-collector.ts";
import type { ChangePhase, ShardApply } from "../../engine/apply/shard-apply.ts";
import { type Event, isResultEvent, now, type ResultEvent } from "../../engine/event.ts";
import { objectName, type PlannedInstance } from "../../engine/plan/planned-instance.ts";
import type { ProcedureLogEntry } from "../../engine/procedure/procedure-run.ts";
import { createLeaseLostError } from "../../engine/state/backend/reservation.ts";
import { readJournal } from "../../engine/state/journal/journal.ts";
import type { StateBackend } from "../../engine/state/state-backend.ts";
import type { StateStore } from "../../engine/state/store.ts";
import type { SshdChanges } from "../../host/ssh/index.ts";
import { isUnknown } from "../../values/value.ts";
import { decodeGraph, encodeGraph } from "./graph-codec.ts";
import type { InstanceValue, StageEffects } from "./stage-checkpoint.ts";

type SshdChange = NonNullable<ReturnType<SshdChanges["get"]>>;

type Progress = Parameters<ShardApply["track"]>[2];

/** The work that a stage does before its tasks: opening the state, saving the refresh, and checking the hosts. */
export type Milestone = "opened" | "prepared" | "checked";

/** Everything that has happened since the previous note. */
interface Note extends Pick<StageEffects, "failures" | "values" | "idleRevisions" | "procedure"> {
  readonly milestones: readonly Milestone[];
  readonly operations: readonly (readonly [name: string, Progress])[];
  readonly outcome: readonly OutcomeLogEntry[];
  readonly deposedKeys: readonly (readonly [address: string, key: string])[];
  readonly sshdChanges: readonly (readonly [route: string, SshdChange])[];
  readonly results: readonly StoredResult[];
}

/** The event that reports the end of an operation, with the address in place of its subject. */
type StoredResult = readonly [address: string, Omit<ResultEvent, "subject" | "at">];

const nameOperation = (instance: PlannedInstance, phase: ChangePhase): string =>
  `${phase} ${objectName(instance)}`;

const { diagnostic: leaseLostError } = createLeaseLostError(
  "The lease could not be renewed in time, so no further changes were started. Check the connection to the backend, and apply again.",
);

/** Returns the beginning of all notes of one stage of one run. */
export const getNotePrefix = (run: string, stage: number): string => `${run} ${stage} `;

/** Checks whether a note belongs to a run, and to a later stage than the given one. */
export function isNoteAfter(note: string, run: string, finished: number): boolean {
  const [id, stage] = note.split(" ", 2);
  return id === run && Number(stage) > finished;
}

/**
 * Checks whether a shard's journal has notes of a run that belong to a later stage than its checkpoint, and closes the backend.
 * @throws BackendError if the journal cannot be read
 */
export async function hasUnfinishedStage(
  backend: StateBackend,
  run: string,
  finished: number,
): Promise<boolean> {
  try {
    const lines = await backend.journal.read();
    const read = lines && readJournal(lines, await backend.readCurrentHash());
    if (read?.kind !== "fits") return read !== undefined;
    return read.notes.some((note) => isNoteAfter(note, run, finished));
  } finally {
    await backend.close();
  }
}

/** The progress of one stage, including that of its earlier attempts. */
export class StageJournal {
  readonly #store: StateStore;
  readonly #lost: AbortSignal;
  readonly #prefix: string;
  readonly #notes: Note[];
  readonly #progress = new Map<string, Progress>();
  #context: ApplyContext | undefined;
  #keepsValue: (instance: PlannedInstance) => boolean = () => false;
  #procedureLog: readonly ProcedureLogEntry[] = [];
  #listSshdChanges: () => SshdChanges | undefined = () => undefined;
  /** The new ports and host keys that the notes contain. */
  readonly sshdChanges: Map<string, SshdChange>;
  #milestones: Milestone[] = [];
  #results: StoredResult[] = [];
  #operations: (readonly [PlannedInstance, ChangePhase, Progress])[] = [];
  /** The number of entries in each log of the context that have been written. */
  #written = { failures: 0, outcome: 0, procedure: 0 };
  #knownRevisions = new Set<unknown>();
  #isScheduled = false;

  /**
   * @param store a store that has kept only the notes with the given prefix
   * @param lost is aborted when the lease on the shard has expired
   */
  constructor(store: StateStore, lost: AbortSignal, prefix: string, files: ReadonlyMap<string, SourceFile>) {
    this.#store = store;
    this.#lost = lost;
    this.#prefix = prefix;
    this.#notes = store.notes.map((note) => decodeGraph<Note>(note.slice(prefix.length), files));
    this.sshdChanges = new Map(this.list("sshdChanges"));
    for (const { operations } of this.#notes)
      for (const [name, progress] of operations) this.#progress.set(name, progress);
  }

  /** The reason why this attempt must not start any further change. */
  get problem(): Diagnostic | undefined {
    return this.#store.problem ?? (this.#lost.aborted ? leaseLostError : undefined);
  }

  /** Returns the entries of one field in all notes so far. */
  list<K extends keyof Note>(field: K): readonly Note[K][number][] {
    return this.#notes.flatMap((note): readonly Note[K][number][] => note[field]);
  }

  getProgress(instance: PlannedInstance, phase: ChangePhase): Progress | undefined {
    return this.#progress.get(nameOperation(instance, phase));
  }

  /**
   * Starts to record an apply, whose context must already contain the earlier results.
   * @param keepsValue selects the instances whose new values are recorded
   * @param listSshdChanges returns the ports and host keys that this attempt has changed
   */
  observe(
    context: ApplyContext,
    keepsValue: (instance: PlannedInstance) => boolean,
    listSshdChanges: () => SshdChanges | undefined,
    procedureLog: readonly ProcedureLogEntry[] = [],
  ): void {
    this.#procedureLog = procedureLog;
    this.#listSshdChanges = listSshdChanges;
    this.#context = context;
    this.#keepsValue = keepsValue;
    this.#knownRevisions = new Set(context.idleRevisions);
  }

  reach(milestone: Milestone): void {
    this.#milestones.push(milestone);
    this.write();
  }

  track(instance: PlannedInstance, phase: ChangePhase, progress: Progress): void {
    this.#operations.push([instance, phase, progress]);
    this.#progress.set(nameOperation(instance, phase), progress);
    this.#scheduleWrite();
  }

  /** Records an event if it reports a result. A killed worker loses the events that it has not stored yet. */
  recordEvent(event: Event): void {
    if (!isResultEvent(event)) return;
    const { subject, at: _, ...result } = event;
    this.#results.push([subject.address, result]);
    this.#scheduleWrite();
  }

  /** Returns the result events of earlier attempts. */
  restoreEvents({ deletes, others }: ApplyContext["decided"]): readonly ResultEvent[] {
    const results = this.list("results");
    if (results.length === 0) return [];
    const subjects = new Map([...deletes, ...others].map(({ subject }) => [subject.address, subject]));
    return results.flatMap(([address, result]) => {
      const subject = subjects.get(address);
      return subject === undefined ? [] : { ...result, subject, at: now() };
    });
  }

  #scheduleWrite(): void {
    if (this.#isScheduled) return;
    // The results of an operation are recorded by the code that follows its end, so the note has to wait for that code.
    this.#isScheduled = true;
    queueMicrotask(() => this.write());
  }

  /** Like `StateStore.durable`, but includes a note about the operations that have just started or ended. */
  async durable(): Promise<void> {
    await Promise.resolve();
    if (this.#isScheduled) this.write();
    await this.#store.durable();
  }

  /** Appends a note about everything that has happened since the previous one. */
  write(values: readonly InstanceValue[] = []): void {
    this.#isScheduled = false;
    const { failureTracker, counter, idleRevisions, deposedKeys } = this.#context!;
    const applied = this.#operations.flatMap(([one, phase, progress]) =>
      phase === "apply" && progress === "ended" ? one : [],
    );
    const hasNewRevisions = idleRevisions.size > this.#knownRevisions.size;
    const note: Note = {
      milestones: this.#milestones,
      results: this.#results,
      operations: this.#operations.map(([instance, phase, progress]) => [
        nameOperation(instance, phase),
        progress,
      ]),
      failures: failureTracker.log.slice(this.#written.failures),
      outcome: counter.log.slice(this.#written.outcome),
      procedure: this.#procedureLog.slice(this.#written.procedure),
      values: [
        ...values,
        ...applied.filter(this.#keepsValue).flatMap((one) => readValue(this.#context!, one)),
      ],
      idleRevisions: hasNewRevisions ? [...idleRevisions].slice(this.#knownRevisions.size) : [],
      deposedKeys: applied.flatMap((one) =>
        deposedKeys.has(one) ? [[one.subject.address, deposedKeys.get(one)!] as const] : [],
      ),
      sshdChanges: [...(this.#listSshdChanges() ?? [])].filter(
        ([route, change]) => !isDeepStrictEqual(change, this.sshdChanges.get(route)),
      ),
    };
    if (Object.values(note).every((entries) => entries.length === 0)) return;
    for (const revision of note.idleRevisions) this.#knownRevisions.add(revision);
    for (const [route, change] of note.sshdChanges) this.sshdChanges.set(route, change);
    this.#written = {
      failures: failureTracker.log.length,
      outcome: counter.log.length,
      procedure: this.#procedureLog.length,
    };
    [this.#milestones, this.#operations, this.#results] = [[], [], []];
    // After a failed write, the apply skips its remaining tasks. The next attempt must run them instead.
    if (this.problem !== undefined) return;
    this.#notes.push(note);
    this.#store.addNote(this.#prefix + encodeGraph(note));
  }
}

/** Returns the value that the apply has given an instance, unless it is still unknown. */
export function readValue(
  { values }: ApplyContext,
  { resource, key, subject }: PlannedInstance,
): readonly InstanceValue[] {
  const value = values.instance(resource, key);
  return value === undefined || isUnknown(value) ? [] : [{ resource, key, address: subject.address, value }];
}
