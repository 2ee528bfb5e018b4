/** @module Decodes output that arrives in chunks, and holds it until its lines are complete. */
import { StringDecoder } from "node:string_decoder";

/** The number of characters after which an unfinished line is broken. */
export const maxLineLength = 64 * 1024;

export class LineBuffer {
  readonly #decoder = new StringDecoder();
  #text = "";
  /** The offset after the last line break, or 0 if there is none. */
  #linesEnd = 0;

  /** The text that has not been taken. */
  get text(): string {
    return this.#text;
  }

  /** Whether the unfinished line has reached {@link maxLineLength}. */
  get hasLongLine(): boolean {
    return this.#text.length - this.#linesEnd >= maxLineLength;
  }

  /** Appends a chunk, and returns whether it completes a line. */
  write(chunk: Buffer): boolean {
    const added = this.#decoder.write(chunk);
    const lastBreak = added.lastIndexOf("\n");
    if (lastBreak >= 0) this.#linesEnd = this.#text.length + lastBreak + 1;
    this.#text += added;
    return lastBreak >= 0;
  }

  /** Appends a replacement character if the last chunk has ended within a character. */
  end(): void {
    this.#text += this.#decoder.end();
  }

  /**
   * Returns the offset at which the complete lines end, or at which a long line is to be broken.
   * @param keptLength the number of characters at the end of a long line that stay in the buffer. It must be positive, so
   *   that a break is never followed by an empty line.
   */
  findBreak(keptLength: number): number {
    if (!this.hasLongLine) return this.#linesEnd;
    const end = this.#text.length - keptLength;
    const splitsSurrogatePair = /[\udc00-\udfff]/.test(this.#text.charAt(end));
    return splitsSurrogatePair ? end - 1 : end;
  }

  /** Removes and returns the text before an offset. */
  take(end: number): string {
    if (end === 0) return "";
    const taken = this.#text.slice(0, end);
    this.#text = this.#text.slice(end);
    this.#linesEnd = Math.max(0, this.#linesEnd - end);
    return taken;
  }
}

/** Adds a line break to a text whose last line is unfinished. */
export const finishLine = (text: string): string => (text === "" || text.endsWith("\n") ? text : `${text}\n`);
