/**
 * @module Splits a remote shell's output at the markers that separate one command's output from the next.
 * A marker consists of a random token, a label and a newline. It can start in the middle of a line, because a command's
 * output need not end with a newline. The bytes between two markers are the command's exact output, including NUL
 * bytes.
 */

import type { HostError } from "../host-error.ts";
import { createByteBuffer } from "./byte-buffer.ts";

export interface OutputMarkerReader {
  /** Processes the next chunk of shell output, and calls `onMark` for each complete delimiter line in it. */
  push(chunk: Buffer): void;
  /** Returns the output that has arrived since the last delimiter line, or only its last `maxBytes` bytes. */
  rest(maxBytes?: number): Buffer;
  /** Removes and returns the buffered output, except for its last bytes, which may be the start of a delimiter. */
  take(): Buffer;
  /** Discards all but the last mebibyte of the buffered output if it exceeds `maxBytes`. Returns whether it did. */
  truncate(maxBytes: number): boolean;
  /** Returns the number of bytes that have arrived since the last delimiter line. */
  size(): number;
}

const newline = 0x0a;

/**
 * The maximum length in bytes of the label after a delimiter token, such as `-eN-STATUS`. Anything longer is treated as
 * ordinary output.
 */
const maxLabelLength = 64;

const keptBytes = 1024 * 1024;

/**
 * Creates a reader that finds the delimiter lines between the outputs of consecutive commands.
 * @param token the random prefix of every delimiter
 * @param onMark called with the output since the previous delimiter, and the text after the token (without a trailing
 *   carriage return)
 * @param onOutput called with each part of the output, as soon as it cannot be the start of a delimiter
 */
export function createMarkReader(
  token: string,
  onMark: (content: Buffer, label: string) => void,
  onOutput?: (chunk: Buffer) => void,
): OutputMarkerReader {
  const needle = Buffer.from(token, "latin1");
  /** The buffered output that has already been searched and contains no delimiter. */
  const settled = createByteBuffer();
  /** The end of the buffered output, which may be the start of a delimiter that continues in the next chunk. */
  let tail: Buffer = Buffer.alloc(0);

  const settle = (count: number): void => {
    if (count === 0) return;
    const output = tail.subarray(0, count);
    settled.add(output);
    tail = tail.subarray(count);
    onOutput?.(output);
  };
  /** Returns the offset from which the tail is the start of the token, or the length of the tail. */
  const findPartialToken = (): number => {
    let at = tail.indexOf(needle[0]!, Math.max(0, tail.length - needle.length + 1));
    while (at >= 0 && needle.compare(tail, at, tail.length, 0, tail.length - at) !== 0)
      at = tail.indexOf(needle[0]!, at + 1);
    return at < 0 ? tail.length : at;
  };

  return {
    push(chunk) {
      tail = tail.length === 0 ? chunk : Buffer.concat([tail, chunk]);
      for (;;) {
        const at = tail.indexOf(needle);
        if (at < 0) return settle(findPartialToken());
        settle(at);
        const label = tail.subarray(needle.length, needle.length + maxLabelLength + 1);
        const end = label.indexOf(newline);
        if (end < 0 && label.length <= maxLabelLength) return;
        if (end < 0) {
          settle(needle.length);
          continue;
        }
        tail = tail.subarray(needle.length + end + 1);
        onMark(settled.take(), label.toString("latin1", 0, end).replace(/\r$/, ""));
      }
    },
    rest: (maxBytes = Infinity) =>
      Buffer.concat([settled.peek().subarray(-maxBytes), tail]).subarray(-maxBytes),
    take: settled.take,
    truncate(maxBytes) {
      if (settled.size() <= maxBytes) return false;
      const kept = settled.take().subarray(-keptBytes);
      // A line whose start is missing is dropped, because it may begin with the end of a secret.
      settled.add(kept.subarray(kept.subarray(0, keptBytes / 2).indexOf(newline) + 1));
      return true;
    },
    size: () => settled.size() + tail.length,
  };
}

export type OutputStreamName = "stdout" | "stderr";

/** The callbacks that a remote shell invokes once it is running. */
export interface ShellEvents {
  /**
   * Called for each delimiter line in the shell's output. `content` is the output since the previous delimiter on the
   * same stream.
   */
  mark(stream: OutputStreamName, content: Buffer, label: string): void;
  /**
   * Called after stdout has received data. `take` removes the output since the previous delimiter from the buffer, so
   * that it no longer counts towards the size limit.
   */
  stdoutAvailable?(take: () => Buffer): void;
  /** Called with each part of the output between the delimiter lines, in order with {@link mark}. */
  output?(stream: OutputStreamName, chunk: Buffer): void;
  /** Returns the size limit, in bytes, for stdout and stderr combined until the next delimiter. */
  maxBytes(): number;
  /** Called after a chunk of output has arrived on a stream. */
  printed?(stream: OutputStreamName): void;
  /** Called when the output exceeds the size limit. */
  flooded(): void;
  /** Called when the host reports the shell's exit status. More output may still arrive afterwards. */
  exited?(status: number): void;
  /**
   * Called when the shell's channel has closed.
   * @param lost the error if the connection was lost, possibly with some output; undefined if the host closed the
   *   channel normally
   * @param status the shell's exit status, if the host reported it
   */
  ended(lost: HostError | undefined, status: number | undefined): void;
}
