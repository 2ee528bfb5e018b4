/**
 * @module Writes a command's standard output and standard error to its SSH channel, one chunk at a time.
 * This works around a bug in `ssh2`, which buffers a chunk while the client's window is full but does not clear the
 * buffer after sending it. If both streams are blocked, one chunk is sent twice and the other is lost. This module
 * allows only one pending write and clears the buffer after each write.
 */
import type { ServerChannel } from "ssh2";

export interface ChannelOutputWriter {
  /** Queues a chunk for sending. `sent` is called after the chunk has been written. */
  send(stream: "stdout" | "stderr", chunk: Buffer, sent: () => void): void;
  /** Ends the channel after all queued chunks have been sent. */
  end(): void;
}

/** The private fields in which an `ssh2` channel buffers a blocked write. */
interface Ssh2WriteBufferFields {
  _chunk: unknown;
  _chunkcb: unknown;
  _chunkErr: unknown;
  _chunkcbErr: unknown;
}

export function createSender(channel: ServerChannel): ChannelOutputWriter {
  const queue: { stream: "stdout" | "stderr"; chunk: Buffer; sent: () => void }[] = [];
  let busy = false;
  let ending = false;

  const next = (): void => {
    const piece = queue.shift();
    if (!piece) {
      busy = false;
      if (ending) channel.end();
      return;
    }
    busy = true;
    const target = piece.stream === "stdout" ? channel : channel.stderr;
    target.write(piece.chunk, () => {
      Object.assign(channel as unknown as Ssh2WriteBufferFields, {
        _chunk: undefined,
        _chunkcb: undefined,
        _chunkErr: undefined,
        _chunkcbErr: undefined,
      });
      piece.sent();
      next();
    });
  };

  return {
    send(stream, chunk, sent) {
      queue.push({ stream, chunk, sent });
      if (!busy) next();
    },
    end() {
      ending = true;
      if (!busy) channel.end();
    },
  };
}
