/** @module Prints the output of an ad hoc command on one host while it runs, unless the command ends soon. */
import { StringDecoder } from "node:string_decoder";
import type { OutputChunkListener } from "../../host/ssh/index.ts";
import { formatLiveLines } from "../render/live-lines.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The time in milliseconds for which the first output is held, so that a short command gets a grouped result. */
const holdMs = 1000;

/** The most output that is held for a grouped result. */
export const maxHeldBytes = 1024 * 1024;

/** The number of characters after which an unfinished line is printed. */
const maxLineLength = 64 * 1024;

type StreamName = Parameters<OutputChunkListener>[0];

export class LiveOutput {
  readonly #host: string;
  readonly #terminal: Pick<Terminal, "out" | "colors" | "drained">;
  readonly #decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
  readonly #unfinished = { stdout: "", stderr: "" };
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
    this.#add(stream, this.#decoders[stream].write(chunk));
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
    for (const stream of ["stdout", "stderr"] as const) {
      const rest = this.#unfinished[stream] + this.#decoders[stream].end();
      if (rest !== "") this.#held += `${rest}\n`;
    }
    this.#print();
  }

  #add(stream: StreamName, text: string): void {
    const end = text.lastIndexOf("\n") + 1;
    if (end > 0) {
      this.#held += this.#unfinished[stream] + text.slice(0, end);
      this.#unfinished[stream] = "";
    }
    // A long line is broken before the new text, so that the break cannot be followed by an empty line.
    if (end < text.length && this.#unfinished[stream].length >= maxLineLength) {
      this.#held += `${this.#unfinished[stream]}\n`;
      this.#unfinished[stream] = "";
    }
    this.#unfinished[stream] += text.slice(end);
  }

  #print(): void {
    this.#isStreaming = true;
    if (this.#held !== "") this.#terminal.out(formatLiveLines(this.#host, this.#held, this.#terminal.colors));
    this.#held = "";
  }
}
