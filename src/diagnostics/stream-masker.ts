/**
 * @module Masks output that arrives in chunks. It releases whole lines, and holds back those in which a secret may have
 * begun, so the result does not depend on the boundaries of the chunks.
 */
import { finishLine, LineBuffer, maxLineLength } from "./line-buffer.ts";
import { findOutputSecrets, mask, type OutputSecrets } from "./program-output.ts";
import { findUnfinishedSecret, type Redactor } from "./redactor.ts";
import { maskSpans, type TextSpan } from "./string-masker.ts";

/** The most characters that are held for an unfinished secret. It exceeds the longest secret of a run. */
const maxHeldLength = 4 * 1024 * 1024;

/** The number of released characters that are searched again, for a secret whose start was too short to hold back. */
const contextLength = 256;

/** The end of a broken line that is held, so that a credential or a colour sequence in a secret is seen whole. */
const overlapLength = 1024;

export class StreamMasker {
  readonly #redactor: Redactor;
  readonly #secrets: OutputSecrets;
  readonly #held = new LineBuffer();
  #context = "";
  /** The length at which a long text is searched next. It doubles, so that the cost stays linear. */
  #nextSearchLength = maxLineLength;

  constructor(redactor: Redactor, secrets: OutputSecrets) {
    this.#redactor = redactor;
    this.#secrets = secrets;
  }

  /** Returns the masked lines that a chunk completes, each with its line break. The result may be empty. */
  write(chunk: Buffer): string {
    const completesLine = this.#held.write(chunk);
    const isLong = this.#held.text.length >= this.#nextSearchLength;
    const wasLong = this.#nextSearchLength > maxLineLength;
    if (!isLong && (wasLong || !completesLine)) return "";
    const released = this.#releaseFinished();
    const { length } = this.#held.text;
    this.#nextSearchLength = length < maxLineLength ? maxLineLength : 2 * length;
    return released;
  }

  /** Returns the remaining lines. The start of a secret at their end is masked, because the command may have been killed. */
  end(): string {
    this.#held.end();
    const text = this.#context + this.#held.text;
    return this.#release(text, text.length, this.#findWithUnfinished(text));
  }

  #releaseFinished(): string {
    const text = this.#context + this.#held.text;
    if (this.#held.text.length > maxHeldLength)
      return this.#release(text, text.length, this.#findWithUnfinished(text));
    const breaksLine = this.#held.hasLongLine;
    let end = this.#context.length + this.#held.findBreak(overlapLength);
    const searched = breaksLine ? text : text.slice(0, end);
    const spans = this.#findWithUnfinished(searched, Infinity);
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
    return finishLine(maskSpans(this.#held.take(end - from), within, mask));
  }
}
