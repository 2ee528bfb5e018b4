/**
 * @module Masks output that arrives in chunks. It releases whole lines, and holds back those in which a secret may have
 * begun, so the result does not depend on the boundaries of the chunks.
 */
import { StringDecoder } from "node:string_decoder";
import { findOutputSecrets, mask, type OutputSecrets } from "./program-output.ts";
import { findUnfinishedSecret, type Redactor } from "./redactor.ts";
import { maskSpans, type TextSpan } from "./string-masker.ts";

/** The number of characters after which an unfinished line is released. */
const maxLineLength = 64 * 1024;

/** The most characters that are held for an unfinished secret. It exceeds the longest secret of a run. */
const maxHeldLength = 4 * 1024 * 1024;

/** The number of released characters that are searched again, for a secret whose start was too short to hold back. */
const contextLength = 256;

/** The end of a broken line that is held, so that a credential or a colour sequence in a secret is seen whole. */
const overlapLength = 1024;

export class StreamMasker {
  readonly #redactor: Redactor;
  readonly #secrets: OutputSecrets;
  readonly #decoder = new StringDecoder();
  #context = "";
  #held = "";
  /** The length at which a long text is searched next. It doubles, so that the cost stays linear. */
  #nextSearchLength = maxLineLength;

  constructor(redactor: Redactor, secrets: OutputSecrets) {
    this.#redactor = redactor;
    this.#secrets = secrets;
  }

  /** Returns the masked lines that a chunk completes, each with its line break. The result may be empty. */
  write(chunk: Buffer): string {
    const added = this.#decoder.write(chunk);
    this.#held += added;
    const isLong = this.#held.length >= this.#nextSearchLength;
    const wasLong = this.#nextSearchLength > maxLineLength;
    if (!isLong && (wasLong || !added.includes("\n"))) return "";
    const released = this.#releaseFinished();
    this.#nextSearchLength = this.#held.length < maxLineLength ? maxLineLength : 2 * this.#held.length;
    return released;
  }

  /** Returns the remaining lines. The start of a secret at their end is masked, because the command may have been killed. */
  end(): string {
    const text = this.#context + this.#held + this.#decoder.end();
    return this.#release(text, text.length, this.#findWithUnfinished(text));
  }

  #releaseFinished(): string {
    const text = this.#context + this.#held;
    if (this.#held.length > maxHeldLength)
      return this.#release(text, text.length, this.#findWithUnfinished(text));
    const linesEnd = text.lastIndexOf("\n") + 1;
    const breaksLine = text.length - linesEnd >= maxLineLength;
    const searched = breaksLine ? text : text.slice(0, linesEnd);
    const spans = this.#findWithUnfinished(searched, Infinity);
    let end = breaksLine ? text.length - overlapLength : linesEnd;
    // A surrogate pair must stay whole.
    if (/[\udc00-\udfff]/.test(text.charAt(end))) end--;
    for (const [start, spanEnd] of spans.toSorted(([a], [b]) => b - a))
      if (start < end && spanEnd > end) end = breaksLine ? start : text.slice(0, start).lastIndexOf("\n") + 1;
    return this.#release(text, end, spans);
  }

  /** @param unfinishedEnd the offset at which a secret that is cut off is assumed to end */
  #findWithUnfinished(text: string, unfinishedEnd = text.length): readonly TextSpan[] {
    const spans = findOutputSecrets(text, this.#secrets, this.#redactor);
    const start = findUnfinishedSecret(text, this.#redactor);
    return start === undefined ? spans : [...spans, [start, unfinishedEnd]];
  }

  /** Masks the held part of `text` up to `end`, and keeps the rest. */
  #release(text: string, end: number, spans: readonly TextSpan[]): string {
    const from = this.#context.length;
    if (end <= from) return "";
    const within = spans
      .filter(([start, spanEnd]) => start < end && spanEnd > from)
      .map(([start, spanEnd]): TextSpan => [Math.max(start, from) - from, spanEnd - from]);
    this.#context = text.slice(Math.max(0, end - contextLength), end);
    this.#held = text.slice(end);
    const masked = maskSpans(text.slice(from, end), within, mask);
    return masked.endsWith("\n") ? masked : `${masked}\n`;
  }
}
