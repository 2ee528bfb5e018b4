/**
 * @module Adapts an authenticated `ssh2` client to the {@link Connection} interface. A failure closes only the affected
 * connection and is reported for that host, so a misbehaving host cannot disrupt the others.
 */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Client, ClientChannel } from "ssh2";
import { deferred, toTimerDelay } from "../concurrency.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import {
  closedError,
  excessOutputError,
  HostError,
  printableExcerpt,
  unresponsiveHostAdvice,
} from "../host-error.ts";
import {
  type BufferedStream,
  coalesceWrites,
  hasTinyPacketSize,
  openStream,
  type Ssh2ChannelDependencies,
  TerminalRefusedError,
  wrapStream,
} from "./ssh2-channel.ts";
import { describeSsh2Error } from "./ssh2-errors.ts";
import type { TrafficMonitor } from "./traffic-monitor.ts";
import type { Connection } from "./transport.ts";

/** How long the host may take to close its side of the connection. */
const closeTimeoutMs = 1000;

/** An `ssh2` connection, which can also forward connections as a jump host. */
export interface Ssh2Connection extends Connection {
  /**
   * Opens a TCP connection from this host to the given address and port.
   * @throws HostError with code `unreachable` if the host cannot connect, or `lost` or `closed` if this connection has
   *   ended
   */
  forward(address: string, port: number): Promise<Duplex>;
}

/** The socket of an authenticated SSH client, together with the monitor that enforces its traffic limits. */
export interface MonitoredSocket {
  readonly socket: Duplex;
  readonly traffic: TrafficMonitor;
  /** Registers the callback that receives the reason if the host exceeds a traffic limit. */
  onExcess(fail: (why: string) => void): void;
}

/** Wraps an `ssh2` client that has just emitted `ready` as a connection. */
export function wrapClient(
  client: Client,
  wire: MonitoredSocket,
  login: EffectiveLoginSettings,
): Ssh2Connection {
  const { socket, traffic } = wire;
  // `ssh2` sends the queued part of an upload when the host enlarges the flow control window.
  socket.prependListener("data", () => coalesceWrites(socket));
  const ended = deferred<HostError | undefined>();
  /** Rejects when the connection ends, which interrupts pending attempts to open a channel. */
  const dead = deferred<never>();
  const streams = new Set<BufferedStream>();
  let reason = "the host closed it";
  let isExcess = false;
  let ending = false;
  let isDead = false;

  const endError = (): HostError => {
    if (ending) return closedError(login);
    const lost = lostError(login, reason);
    return isExcess ? excessOutputError(login.host, lost.message) : lost;
  };
  const die = (): void => {
    if (isDead) return;
    isDead = true;
    dead.reject(endError());
    ended.resolve(ending ? undefined : endError());
    // The delay lets data that has already arrived be delivered first.
    setImmediate(() => {
      for (const stream of streams) stream.reportConnectionLoss();
      streams.clear();
    });
  };
  const fail = (why: string): void => {
    if (isDead) return;
    reason = why;
    // Mark the connection as dead right away. A stream through a jump host would not emit `close` until the jump host
    // confirmed it.
    socket.destroy();
    die();
  };
  client.on("error", (error) => fail(describeSsh2Error(error)));
  client.on("close", die);
  watchStreams(client, (stream) =>
    stream.on("error", () => fail("the host sent data after the end of a stream")),
  );
  wire.onExcess((why) => {
    isExcess = true;
    fail(why);
  });

  const context: Ssh2ChannelDependencies = {
    client,
    socket,
    endError,
    fail,
    getCloseError: () => (isDead ? endError() : undefined),
    recordRequestedBytes: traffic.recordRequestedBytes,
  };
  return {
    ended: ended.promise,
    async open(command, events, terminal = false) {
      if (isDead || ending) throw endError();
      const timer = setTimeout(
        () => fail(`the host did not open a channel within ${login.connectTimeout} s`),
        toTimerDelay(login.connectTimeout),
      );
      try {
        const opening = openStream(context, command, terminal);
        const stream = await Promise.race([opening, dead.promise]);
        streams.add(stream);
        stream.stream.on("close", () => streams.delete(stream));
        return wrapStream(stream, events, context);
      } catch (error) {
        throw error instanceof TerminalRefusedError ? noTerminalError(login) : error;
      } finally {
        clearTimeout(timer);
      }
    },
    async forward(address, port) {
      if (isDead || ending) throw endError();
      const opening = openForward(context, login, address, port);
      return Promise.race([opening, dead.promise]);
    },
    async end() {
      if (isDead) return;
      ending = true;
      const timer = setTimeout(() => {
        socket.destroy();
        die();
      }, closeTimeoutMs);
      try {
        client.end();
        // The kernel still delivers the disconnect message, so waiting for the host would only cost a round trip.
        if (socket instanceof Socket) socket.destroySoon();
      } catch {
        socket.destroy();
      }
      await ended.promise;
      clearTimeout(timer);
    },
  };
}

const lostError = (login: EffectiveLoginSettings, reason: string): HostError =>
  new HostError(
    "lost",
    login.host,
    `The connection to ${login.host} was lost: ${describeLossReason(reason, login)}`,
    reason === keepaliveTimeoutMessage ? unresponsiveHostAdvice : "",
  );

/** The error message of `ssh2` for a host that does not respond to keep-alive messages. */
const keepaliveTimeoutMessage = "Keepalive timeout";

function openForward(
  context: Ssh2ChannelDependencies,
  login: EffectiveLoginSettings,
  address: string,
  port: number,
): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    try {
      context.client.forwardOut("127.0.0.1", 0, address, port, (error, stream) => {
        if (error) return reject(context.getCloseError() ?? forwardingError(login, address, port, error));
        if (hasTinyPacketSize(stream)) context.fail("the host requested a packet size that is too small");
        // The stream is paused so that no data is lost before its reader is attached.
        stream.pause();
        stream.on("data", (chunk: Buffer) => context.recordRequestedBytes(chunk.length));
        resolve(stream);
      });
    } catch {
      reject(context.endError());
    }
  });
}

/**
 * The SSH error code for a forwarding request that the server's policy forbids (SSH_OPEN_ADMINISTRATIVELY_PROHIBITED,
 * RFC 4254, 5.1).
 */
const prohibitedReason = 1;

function forwardingError(
  login: EffectiveLoginSettings,
  address: string,
  port: number,
  error: Error & { reason?: unknown },
): HostError {
  const reported = printableExcerpt(error.message.replace(/^\(SSH\) Channel open failure: /, ""));
  const prohibited = error.reason === prohibitedReason;
  return new HostError(
    "unreachable",
    login.host,
    `${login.host} could not connect to ${address} port ${port}: ${prohibited ? "its sshd prohibits TCP forwarding" : reported}`,
    prohibited
      ? "Check AllowTcpForwarding, PermitOpen and DisableForwarding in the jump host's sshd_config."
      : "",
    false,
    { cause: error },
  );
}

function describeLossReason(reason: string, login: EffectiveLoginSettings): string {
  return reason === keepaliveTimeoutMessage
    ? `no response to keep-alive messages for ${login.keepalive * (login.keepaliveCount + 1)} s`
    : reason;
}

function noTerminalError({ host, becomeMethod }: EffectiveLoginSettings): HostError {
  return new HostError(
    "become_refused",
    host,
    `${becomeMethod} on ${host} requires a terminal (requiretty), but sshd refused to allocate one`,
    "Enable PermitTTY in sshd_config, or remove requiretty from sudoers.",
  );
}

/** The internal channel manager of an `ssh2` client, which its type declarations omit. */
interface Ssh2ClientInternals {
  _chanMgr?: { update?(id: number, channel: unknown): void };
}

/**
 * Calls `onStream` for each new channel stream as soon as `ssh2` creates it. The public API returns a channel only
 * after the host has accepted the command, but the host can send data before that.
 *
 * @param onStream called once for a channel's stdout and once for its stderr
 */
function watchStreams(
  client: Client,
  onStream: (stream: ClientChannel | ClientChannel["stderr"]) => void,
): void {
  const channels = (client as unknown as Ssh2ClientInternals)._chanMgr;
  if (channels?.update === undefined)
    throw new Error("unsupported ssh2 version: the client has no _chanMgr.update method");
  const update = channels.update.bind(channels);
  channels.update = (id, channel) => {
    const { stderr } = channel as ClientChannel;
    onStream(channel as ClientChannel);
    if (stderr !== undefined) onStream(stderr);
    update(id, channel);
  };
}
