/** @module Prints the output of an ad hoc command on one host while it runs, unless the command ends soon. */
import { finishLine, LineBuffer } from "../../diagnostics/line-buffer.ts";
import type { OutputChunkListener } from "../../host/ssh/index.ts";
import { formatLiveLines } from "../render/live-lines.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The time in milliseconds for which the first output is held, so that a short command gets a grouped result. */
const holdMs = 1000;

/** The most output that is held for a grouped result. */
export const maxHeldBytes = 1024 * 1024;

export class LiveOutput {
  readonly #host: string;
  readonly #terminal: Pick<Terminal, "out" | "colors" | "drained">;
  readonly #buffers = { stdout: new LineBuffer(), stderr: new LineBuffer() };
  /** The lines that have not been printed, each with its line break. */
  #held = "";
  #receivedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #isStreaming = false;

  constructor(host: string, terminal: Pick<Terminal, "out" | "colors" | "drained">) {
    this.#host = host;
    this.#terminal = terminal;
  }

  /** Whether lines are printed as they arrive, so that the result must not repeat them. */
  get isStreaming(): boolean {
    return this.#isStreaming;
  }

  readonly write: OutputChunkListener = (stream, chunk) => {
    this.#receivedBytes += chunk.length;
    const buffer = this.#buffers[stream];
    buffer.write(chunk);
    this.#held += finishLine(buffer.take(buffer.findBreak(1)));
    if (this.#isStreaming || this.#receivedBytes > maxHeldBytes) this.#print();
    else if (this.#held !== "") this.#timer ??= setTimeout(() => this.#print(), holdMs);
    return this.#isStreaming ? this.#terminal.drained() : undefined;
  };

  /**
   * Prints the remaining output, unless it belongs in the grouped result.
   * @param hasResult false if the command was lost or has timed out, so that no result has its output
   */
  end(hasResult: boolean): void {
    clearTimeout(this.#timer);
    if (hasResult && !this.#isStreaming) return;
    for (const buffer of Object.values(this.#buffers)) {
      buffer.end();
      this.#held += finishLine(buffer.text);
    }
    this.#print();
  }

  #print(): void {
    this.#isStreaming = true;
    if (this.#held !== "") this.#terminal.out(formatLiveLines(this.#host, this.#held, this.#terminal.colors));
    this.#held = "";
  }
}
