/**
 * @module Splits a byte stream at marks, which start with an unguessable token.
 * A mark consists of the token, a label and a newline. It can start in the middle of a line, because a command's output
 * need not end with a newline. All bytes between two marks are the command's exact output, including NUL bytes.
 */

import type { HostError } from "../host-error.ts";
import { createByteBuffer } from "./byte-buffer.ts";

export interface OutputMarkerReader {
  /** Processes the next chunk of the stream and reports each complete mark. */
  push(chunk: Buffer): void;
  /** Returns the output that has arrived since the last delimiter line (mark). */
  rest(): Buffer;
  /** The number of bytes in {@link rest}. */
  size(): number;
}

const newline = 0x0a;

/**
 * The maximum length in bytes of the label after a delimiter token, such as `-eN-STATUS`. Anything longer is treated as
 * ordinary output.
 */
const maxLabelLength = 64;

/**
 * Creates a reader that finds marks in a byte stream.
 * @param token the prefix of every mark
 * @param onMark called with the bytes since the previous mark and with the label, from which a terminal's carriage
 *   return is removed
 */
export function createMarkReader(
  token: string,
  onMark: (content: Buffer, label: string) => void,
): OutputMarkerReader {
  const needle = Buffer.from(token, "latin1");
  /** The buffered output that has already been searched and contains no delimiter. */
  const settled = createByteBuffer();
  /** The end of the buffered output, which may be the start of a delimiter that continues in the next chunk. */
  let tail: Buffer = Buffer.alloc(0);

  const settle = (count: number): void => {
    if (count > 0) settled.add(tail.subarray(0, count));
    tail = tail.subarray(count);
  };

  return {
    push(chunk) {
      tail = tail.length === 0 ? chunk : Buffer.concat([tail, chunk]);
      for (;;) {
        const at = tail.indexOf(needle);
        if (at < 0) return settle(Math.max(0, tail.length - needle.length + 1));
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
    rest: () => Buffer.concat([settled.peek(), tail]),
    size: () => settled.size() + tail.length,
  };
}

export type OutputStreamName = "stdout" | "stderr";

/** The events of a shell after it has started. */
export interface ShellEvents {
  /** Called for each mark, with the bytes since the previous mark on the same stream. */
  mark(stream: OutputStreamName, content: Buffer, label: string): void;
  /** Returns the size limit, in bytes, for stdout and stderr combined until the next delimiter. */
  maxBytes(): number;
  /** Called when the output exceeds the size limit. */
  flooded(): void;
  /** The host has reported the shell's exit status; output may follow. */
  exited?(status: number): void;
  /**
   * Called when the shell's channel has closed.
   * @param lost the error if the connection was lost, possibly with some output; undefined if the host closed the
   *   channel normally
   * @param status the shell's exit status, if the host reported it
   */
  ended(lost: HostError | undefined, status: number | undefined): void;
}
