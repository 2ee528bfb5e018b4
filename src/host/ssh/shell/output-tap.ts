/** @module Passes the output of a shell's only command to a listener as it arrives, at the pace that the listener sets. */
import type { OutputChunkListener } from "../session.ts";
import type { OutputStreamName } from "./output-marker-reader.ts";

export class OutputTap {
  readonly #listener: OutputChunkListener;
  readonly #setPaused: (isPaused: boolean) => void;
  /** Whether each stream is between its markers. The standard error has no start marker. */
  readonly #isOpen = { stdout: false, stderr: true };
  #isStopped = false;
  #waits = 0;

  /** @param setPaused stops or continues reading from the channel */
  constructor(listener: OutputChunkListener, setPaused: (isPaused: boolean) => void) {
    this.#listener = listener;
    this.#setPaused = setPaused;
  }

  get isPaused(): boolean {
    return this.#waits > 0;
  }

  mark(stream: OutputStreamName, label: string): void {
    if (label.startsWith("-b")) this.#isOpen[stream] = true;
    if (label.startsWith("-e")) this.#isOpen[stream] = false;
  }

  push(stream: OutputStreamName, chunk: Buffer): void {
    if (this.#isStopped || !this.#isOpen[stream]) return;
    const ready = this.#listener(stream, chunk);
    if (ready === undefined) return;
    this.#waits++;
    this.#setPaused(true);
    void ready.then(() => {
      this.#waits--;
      if (!this.isPaused && !this.#isStopped) this.#setPaused(false);
    });
  }

  /** Discards all further output. A paused channel is resumed, because it could not finish closing otherwise. */
  stop(): void {
    this.#isStopped = true;
    if (this.isPaused) this.#setPaused(false);
  }
}
