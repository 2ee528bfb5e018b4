/** @module Adapts an `ssh2` exec channel to the {@link Channel} interface. */
import { constants } from "node:os";
import type { Duplex } from "node:stream";
import type { Client, ClientChannel, PseudoTtyOptions } from "ssh2";
import type { HostError } from "../host-error.ts";
import { printableExcerpt } from "../host-error.ts";
import type { Channel, ChannelEvents } from "./transport.ts";
import { ChannelRefusedError } from "./transport.ts";

/** The parts of an `ssh2` connection that its channels use. */
export interface Ssh2ChannelDependencies {
  readonly client: Client;
  /** The stream that carries the connection. */
  readonly socket: Duplex;
  /** Returns the error that ended the connection, or undefined while it is open. */
  getCloseError(): HostError | undefined;
  /** Returns the error for a request that failed because the connection ended. */
  endError(): HostError;
  /** Closes the connection because the host has violated the protocol. */
  fail(why: string): void;
  /**
   * Counts bytes received as command output, so that they are exempt from the limit on unsolicited traffic from the
   * host.
   */
  recordRequestedBytes(bytes: number): void;
}

/** A channel stream whose events are buffered until a listener is attached. */
export interface BufferedStream {
  readonly stream: ClientChannel;
  listen(deliver: (event: (events: ChannelEvents) => void) => void): void;
  /** Reports the stream as closed because the connection has ended. */
  reportConnectionLoss(): void;
}

/** The error for a host that refuses to allocate a terminal. */
export class TerminalRefusedError extends Error {
  override readonly name = "TerminalRefusedError";
}

/**
 * The options for a raw terminal (RFC 4254, 8). Echo is disabled in the terminal request itself, because a later `stty`
 * command would be too late for input that has already been sent.
 */
const rawTerminal: PseudoTtyOptions = {
  term: "dumb",
  cols: 200,
  rows: 50,
  modes: { ECHO: 0, ICANON: 0, OPOST: 0, ISIG: 0, ICRNL: 0, IXON: 0, IEXTEN: 0 },
};

/**
 * The smallest packet size in bytes that a host may request. RFC 4253, 6.1 requires support for 32,768. With a size of
 * 0, `ssh2` would send empty packets forever, and a tiny size would let one host monopolise the CPU.
 */
const minPacketSize = 256;

/** The internal fields of an `ssh2` channel, which its type declarations omit. */
interface Ssh2ChannelInternals {
  readonly outgoing?: { readonly packetSize?: number };
}

/** Checks whether the host has requested an unusably small packet size for a stream. */
export const hasTinyPacketSize = (stream: unknown): boolean =>
  ((stream as Ssh2ChannelInternals).outgoing?.packetSize ?? minPacketSize) < minPacketSize;

/**
 * Opens a channel that executes a command.
 * @throws ChannelRefusedError or TerminalRefusedError if the host refuses the request, or HostError if the connection
 *   has ended
 */
export function openStream(
  context: Ssh2ChannelDependencies,
  command: string,
  terminal: boolean,
): Promise<BufferedStream> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error & { reason?: unknown }): void =>
      reject(
        context.getCloseError() !== undefined || error.reason === undefined
          ? context.endError()
          : new ChannelRefusedError(printableExcerpt(error.message)),
      );
    try {
      context.client.exec(command, terminal ? { pty: rawTerminal } : {}, (error, stream) => {
        if (!error) {
          if (hasTinyPacketSize(stream)) context.fail("the host requested a packet size that is too small");
          resolve(bufferEvents(stream, context));
        } else if (/pseudo-terminal/i.test(error.message)) reject(new TerminalRefusedError(error.message));
        else if (/unable to exec/i.test(error.message)) reject(new ChannelRefusedError(error.message));
        else failed(error);
      });
    } catch (error) {
      failed(error as Error);
    }
  });
}

/**
 * Buffers a stream's events until a listener is attached. `ssh2` can emit `exit` and `close` as soon as the channel
 * opens, and emits them only once.
 */
function bufferEvents(stream: ClientChannel, context: Ssh2ChannelDependencies): BufferedStream {
  let deliver: ((event: (events: ChannelEvents) => void) => void) | undefined;
  const early: ((events: ChannelEvents) => void)[] = [];
  let reported = false;
  const report = (event: (events: ChannelEvents) => void): void => {
    if (reported) return;
    if (deliver) deliver(event);
    else early.push(event);
  };
  const open = { stdout: true, stderr: true, channel: true };
  const closed = (): void => {
    report((events) => events.closed(context.getCloseError()));
    reported = true;
  };
  const over = (part: keyof typeof open): void => {
    open[part] = false;
    if (!open.stdout && !open.stderr && !open.channel) closed();
  };
  stream.on("data", (chunk: Buffer) => {
    context.recordRequestedBytes(chunk.length);
    report((events) => events.stdout(chunk));
  });
  stream.stderr.on("data", (chunk: Buffer) => {
    context.recordRequestedBytes(chunk.length);
    report((events) => events.stderr(chunk));
  });
  stream.on("exit", (code: number | null, signal?: string) => {
    const status = code ?? 128 + signalNumber(signal ?? "");
    report((events) => events.exit(status));
  });
  stream.on("error", () => over("channel"));
  stream.on("end", () => over("stdout"));
  stream.stderr.on("end", () => over("stderr"));
  stream.on("close", () => over("channel"));
  return {
    stream,
    listen(to) {
      deliver = to;
      for (const event of early) to(event);
    },
    reportConnectionLoss: closed,
  };
}

export function wrapStream(
  early: BufferedStream,
  events: ChannelEvents,
  context: Ssh2ChannelDependencies,
): Channel {
  const { stream, listen } = early;
  let open = true;
  // Delivery starts in the next tick, so that the caller has the channel before the first event.
  setImmediate(() =>
    listen((event) => {
      if (open) event(events);
    }),
  );
  const usable = (): boolean => open && !context.getCloseError() && stream.writable;
  /**
   * Runs a stream operation, and closes the connection if the operation throws. `ssh2` throws when it can no longer
   * send data.
   */
  const attempt = (work: () => void): void => {
    try {
      work();
    } catch {
      context.fail("it violated the SSH protocol");
    }
  };
  return {
    write(data) {
      if (!usable()) return;
      coalesceWrites(context.socket);
      attempt(() => stream.write(data));
    },
    async drained() {
      while (usable()) {
        // Check the socket as well as the channel. If the host advertises a huge SSH flow-control window, only the
        // socket's buffer fills up.
        const full = [stream, context.socket].find((one) => one.writableNeedDrain);
        if (full === undefined) return;
        await waitForDrain(full, stream);
      }
    },
    setPaused(isPaused) {
      for (const output of [stream, stream.stderr]) output[isPaused ? "pause" : "resume"]();
    },
    end() {
      if (usable()) attempt(() => stream.end());
    },
    close() {
      if (!open) return;
      open = false;
      if (!context.getCloseError()) attempt(() => stream.close());
    },
  };
}

/**
 * Sends everything that is written to a socket in the current tick with one system call. `ssh2` writes each packet in
 * three parts, which would otherwise become three TCP segments.
 */
export function coalesceWrites(socket: Duplex): void {
  socket.cork();
  process.nextTick(() => socket.uncork());
}

/** The functions that wait for each full stream. All channels of a connection share one pair of listeners on its socket. */
const drainWaiters = new WeakMap<Duplex, Set<() => void>>();

function getDrainWaiters(full: Duplex): Set<() => void> {
  const existing = drainWaiters.get(full);
  if (existing !== undefined) return existing;
  const waiters = new Set<() => void>();
  const wake = (): void => {
    for (const done of [...waiters]) done();
  };
  drainWaiters.set(full.on("drain", wake).on("close", wake), waiters);
  return waiters;
}

/** Resolves when a full stream can accept more data, or when the channel has closed. */
function waitForDrain(full: Duplex, channel: Duplex): Promise<void> {
  return new Promise((resolve) => {
    const waiters = getDrainWaiters(full);
    const done = (): void => {
      waiters.delete(done);
      channel.off("close", done);
      resolve();
    };
    waiters.add(done);
    channel.on("close", done);
  });
}

/** Returns the number of a signal, or 0 if it is unknown. RFC 4254, 6.10 omits the "SIG" prefix, but `ssh2` adds it. */
function signalNumber(name: string): number {
  return (constants.signals as Record<string, number | undefined>)[name] ?? 0;
}
