/**
 * @module A logged-in `ssh2` client as a {@link Connection}. Whatever goes wrong with it is the end of this connection and
 * an error of its host: nothing that a host sends is thrown at anybody else.
 */
import type { Duplex } from "node:stream";
import type { Client, ClientChannel } from "ssh2";
import { deferred, toTimerDelay } from "../concurrency.ts";
import type { EffectiveLogin } from "../config/effective-login.ts";
import { excessOutputError, HostError, printableExcerpt, unresponsiveHostAdvice } from "../host-error.ts";
import {
  type BufferedStream,
  type ChannelContext,
  hasTinyPacketSize,
  openStream,
  TerminalRefusedError,
  wrapStream,
} from "./ssh2-channel.ts";
import { describeSsh2Error } from "./ssh2-errors.ts";
import type { TrafficMonitor } from "./traffic-monitor.ts";
import type { Connection } from "./transport.ts";

/** Milliseconds that a host has to close its side. */
const closeTimeoutMs = 1000;

/** A connection that can also carry others. */
export interface Ssh2Connection extends Connection {
  /**
   * A stream to a port as the host sees it, for a host that is reached through this one.
   * @throws HostError with code `unreachable` when the host cannot, `lost` or `closed` when the connection has ended
   */
  forward(address: string, port: number): Promise<Duplex>;
}

/** What a logged-in client goes over. */
export interface MonitoredSocket {
  readonly socket: Duplex;
  readonly traffic: TrafficMonitor;
  /** To be called with why, when the host sends what nobody asked for. */
  onExcess(fail: (why: string) => void): void;
}

/** @param client has just become ready */
export function wrapClient(client: Client, wire: MonitoredSocket, login: EffectiveLogin): Ssh2Connection {
  const { socket, traffic } = wire;
  const ended = deferred<HostError | undefined>();
  /** Rejects when the connection has ended, for whoever waits for an answer on it. */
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
    // What had arrived before is delivered first.
    setImmediate(() => {
      for (const stream of streams) stream.lose();
      streams.clear();
    });
  };
  const fail = (why: string): void => {
    if (isDead) return;
    reason = why;
    // The stream of a connection through another host is closed when that one agrees.
    socket.destroy();
    die();
  };
  client.on("error", (error) => fail(describeSsh2Error(error)));
  client.on("close", die);
  watchStreams(client, (stream) => stream.on("error", () => fail("it sent data after the end of a stream")));
  wire.onExcess((why) => {
    isExcess = true;
    fail(why);
  });

  const context: ChannelContext = {
    client,
    socket,
    endError,
    fail,
    whyDead: () => (isDead ? endError() : undefined),
    wanted: traffic.wanted,
  };
  return {
    ended: ended.promise,
    async open(command, events, terminal = false) {
      if (isDead || ending) throw endError();
      const timer = setTimeout(
        () => fail(`it did not open a channel within ${login.connectTimeout} s`),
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
      } catch {
        socket.destroy();
      }
      await ended.promise;
      clearTimeout(timer);
    },
  };
}

const closedError = ({ host }: EffectiveLogin): HostError =>
  new HostError("closed", host, `The connection to ${host} was closed`);

const lostError = (login: EffectiveLogin, reason: string): HostError =>
  new HostError(
    "lost",
    login.host,
    `The connection to ${login.host} was lost: ${describeLossReason(reason, login)}`,
    reason === keepaliveTimeoutMessage ? unresponsiveHostAdvice : "",
  );

/** What `ssh2` says of keep-alive messages that nobody answers. */
const keepaliveTimeoutMessage = "Keepalive timeout";

function openForward(
  context: ChannelContext,
  login: EffectiveLogin,
  address: string,
  port: number,
): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    try {
      context.client.forwardOut("127.0.0.1", 0, address, port, (error, stream) => {
        if (error) return reject(context.whyDead() ?? forwardingError(login, address, port, error));
        if (hasTinyPacketSize(stream)) context.fail("it requested a packet size that is too small");
        // Paused, so that nothing is lost before its reader listens.
        stream.pause();
        stream.on("data", (chunk: Buffer) => context.wanted(chunk.length));
        resolve(stream);
      });
    } catch {
      reject(context.endError());
    }
  });
}

/** RFC 4254, 5.1: SSH_OPEN_ADMINISTRATIVELY_PROHIBITED. */
const prohibitedReason = 1;

function forwardingError(
  login: EffectiveLogin,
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

function describeLossReason(reason: string, login: EffectiveLogin): string {
  return reason === keepaliveTimeoutMessage
    ? `no response to keep-alive messages for ${login.keepalive * (login.keepaliveCount + 1)} s`
    : reason;
}

function noTerminalError({ host, becomeMethod }: EffectiveLogin): HostError {
  return new HostError(
    "become_refused",
    host,
    `${becomeMethod} on ${host} requires a terminal (requiretty), but sshd refused to allocate one`,
    "Enable PermitTTY in sshd_config, or remove requiretty from sudoers.",
  );
}

/** What `ssh2` keeps of its channels, which its types leave out. */
interface ClientInternals {
  _chanMgr?: { update?(id: number, channel: unknown): void };
}

/**
 * Reports the streams of an `ssh2` client as soon as they exist. `ssh2` returns a channel only after the host has accepted the
 * command, but the host can send data before that.
 *
 * @param onStream called for both streams of a channel when the host has opened it
 */
function watchStreams(
  client: Client,
  onStream: (stream: ClientChannel | ClientChannel["stderr"]) => void,
): void {
  const channels = (client as unknown as ClientInternals)._chanMgr;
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
