/**
 * @module Stores journal lines as immutable segments, named `NUMBER-RANDOM.POSITION`.
 *
 * The segments with the same `NUMBER-RANDOM` form a generation, which is a complete journal with a single writer. The
 * journal is the generation with the highest number whose segment 0 exists. Writing or deleting that one segment
 * therefore replaces or removes the journal atomically. A run never appends to another run's generation, so the late
 * writes of a run that has lost its lock are ignored.
 */
import { randomBytes } from "node:crypto";
import { BackendError, requestFailures } from "../state-backend.ts";
import { joinLines, splitLines } from "./journal-storage.ts";
import type { SegmentStore } from "./segment-store.ts";

const namePattern = /^\d{6,}-[\da-f]{12}\.\d{6,}$/;

const pad = (number: number): string => String(number).padStart(6, "0");
const formatName = (generation: string, position: number): string => `${generation}.${pad(position)}`;
export const getGeneration = (name: string): string => name.slice(0, name.indexOf("."));
const getNumber = (name: string): number => Number.parseInt(name, 10);

/** Returns segment 0 of each generation, with the current generation last. */
const findFirstSegments = (names: readonly string[]): readonly string[] =>
  names
    .filter((name) => name.endsWith(`.${pad(0)}`))
    .sort((a, b) => getNumber(a) - getNumber(b) || (a < b ? -1 : 1));

/** The journal of one workspace in a {@link SegmentStore}. Its methods must not run concurrently. */
export class SegmentLog {
  readonly #store: SegmentStore;
  /** The generation that this run writes. */
  #generation: string | undefined;
  #nextPosition = 0;
  #highestNumber = 0;

  constructor(store: SegmentStore) {
    this.#store = store;
  }

  /** Returns the lines of the current generation, or undefined if there are none. It needs no lock. */
  async read(): Promise<readonly string[] | undefined> {
    this.#generation = undefined;
    // The holder of the lock may replace the journal between the listing and the reads.
    for (let attempt = 0; attempt < 3; attempt++) {
      const names = await this.#list();
      const first = findFirstSegments(names).at(-1);
      if (first === undefined) return undefined;
      const generation = getGeneration(first);
      const texts = await this.#store.read(
        names.filter((name) => getGeneration(name) === generation).map((_, i) => formatName(generation, i)),
      );
      if (texts.includes(undefined)) continue;
      const lines = texts.flatMap((text) => splitLines(text!));
      return lines.length === 0 ? undefined : lines;
    }
    throw new BackendError(
      "state-journal-corrupt",
      "State journal is corrupt",
      `The changes of an interrupted run are recorded in ${this.#store.name}, but one of its segments is missing. Nothing was changed. To continue without the journal, run "conn3x state discard-journal".`,
    );
  }

  /** Replaces the journal with a new generation that belongs to this run. */
  async start(lines: readonly string[]): Promise<void> {
    await this.#delete(await this.#writeFirstSegment(lines));
  }

  /** Adds segments to this run's generation. After a failure, the next call must pass the same lines. */
  async append(lines: readonly string[]): Promise<void> {
    const texts = joinLines(lines);
    // A late segment is harmless, so the write does not have to wait for the check.
    await Promise.all([this.#write(this.#generation!, this.#nextPosition, texts), this.#checkOwner()]);
    this.#nextPosition += texts.length;
  }

  /** Removes the journal, including the segments that earlier runs left behind. */
  async remove(): Promise<void> {
    const names = await this.#list();
    // A segment that was listed before a successful check cannot belong to a later run.
    await this.#checkOwner();
    await this.#delete(names);
    this.#generation = undefined;
  }

  /** Starts a generation, and returns the names of the segments that it supersedes. */
  async #writeFirstSegment(lines: readonly string[]): Promise<readonly string[]> {
    const names = await this.#list();
    await this.#checkOwner();
    this.#highestNumber =
      names.reduce((max, name) => Math.max(max, getNumber(name)), this.#highestNumber) + 1;
    const id = `${this.#store.generationPrefix ?? ""}${randomBytes(6).toString("hex")}`.slice(0, 12);
    const generation = `${pad(this.#highestNumber)}-${id}`;
    const first = formatName(generation, 0);
    // Deleting the missing segment checks the permission. A journal that cannot be removed would block later runs.
    await this.#store.delete([first]);
    // Segment 0 makes the generation the current one, so it is written last.
    const [head, ...tail] = joinLines(lines);
    await this.#write(generation, 1, tail);
    await this.#store.write(first, head!);
    if ((await this.#store.isOwner?.(first)) === false) {
      // The lock was lost during the write, and this generation could hide the journal of the next run.
      await this.#store.delete([first]);
      throw this.#createTakeoverError();
    }
    this.#generation = generation;
    this.#nextPosition = 1 + tail.length;
    return names;
  }

  async #write(generation: string, position: number, texts: readonly string[]): Promise<void> {
    for (const [i, text] of texts.entries())
      await this.#store.write(formatName(generation, position + i), text);
  }

  /** Deletes segments in an order that never makes an older or incomplete generation the current one. */
  async #delete(names: readonly string[]): Promise<void> {
    const firsts = findFirstSegments(names);
    for (const first of firsts) await this.#store.delete([first]);
    const rest = names.filter((name) => !firsts.includes(name));
    if (rest.length > 0) await this.#store.delete(rest);
  }

  async #list(): Promise<readonly string[]> {
    return (await this.#store.list()).filter((name) => namePattern.test(name));
  }

  async #checkOwner(): Promise<void> {
    const first = this.#generation === undefined ? undefined : formatName(this.#generation, 0);
    if ((await this.#store.isOwner?.(first)) === false) throw this.#createTakeoverError();
  }

  #createTakeoverError(): BackendError {
    const { code, summary } = requestFailures.write;
    const detail = `This run may no longer write ${this.#store.name}, because its state lock was released or another run has taken over.`;
    return new BackendError(code, summary, detail);
  }
}
