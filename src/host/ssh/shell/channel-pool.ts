/**
 * @module Allocates the few channels that a host allows on one connection (sshd_config(5), MaxSessions).
 */
import { setTimeout as sleep } from "node:timers/promises";
import { HostError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import type { Channel, ChannelEvents, Connection } from "../transport/transport.ts";
import { ChannelRefusedError } from "../transport/transport.ts";
import type { OpenChannel } from "./shell.ts";

/** The channels of one login. */
export interface ChannelPool {
  /** For the fact shell: kept open. */
  readonly openPermanent: OpenChannel;
  /** For one command: waits while as many are open as the host allows. */
  readonly openTemporary: OpenChannel;
  /** Every connection that is open. */
  connections(): readonly Connection[];
}

/** What sshd allows by default; a refusal lowers it. */
const defaultLimit = 10;

/** How often, and after how many milliseconds, a channel is asked for again where none is open. */
const maxRetries = 20;
const retryDelayMs = 50;

type ChannelKind = "permanent" | "temporary";

interface PooledConnection {
  readonly connection: Connection;
  /** Whether it ever had a channel. */
  used: boolean;
  limit: number;
  permanent: number;
  temporary: number;
}

/**
 * @param first the login's connection
 * @param connectAnother opens one more to the same host, for one that allows the fact shell's channel and no other
 * @param onOpened called for every channel, for the counters
 */
export function createChannelPool(
  login: Login,
  first: Connection,
  connectAnother: () => Promise<Connection>,
  onOpened: () => void,
): ChannelPool {
  const links: PooledConnection[] = [
    { connection: first, used: false, limit: defaultLimit, permanent: 0, temporary: 0 },
  ];
  let waiting: (() => void)[] = [];
  let connecting: Promise<void> | undefined;

  const release = (link: PooledConnection, kind: ChannelKind): void => {
    link[kind]--;
    const waiters = waiting;
    waiting = [];
    for (const wake of waiters) wake();
  };

  const openOn = async (
    link: PooledConnection,
    kind: ChannelKind,
    ...[command, events, terminal]: Parameters<OpenChannel>
  ): Promise<Channel> => {
    link[kind]++;
    let held = true;
    const free = (): void => {
      if (held) release(link, kind);
      held = false;
    };
    try {
      const freeing: ChannelEvents = {
        ...events,
        closed(lost) {
          free();
          events.closed(lost);
        },
      };
      const channel = await link.connection.open(command, freeing, terminal);
      link.used = true;
      onOpened();
      return {
        ...channel,
        close() {
          channel.close();
          free();
        },
      };
    } catch (error) {
      free();
      throw error;
    }
  };

  const addConnection = (): Promise<void> => {
    connecting ??= connectAnother()
      .then((connection) => {
        links.push({ connection, used: false, limit: defaultLimit, permanent: 0, temporary: 0 });
        connection.ended.then(() =>
          links.splice(
            links.findIndex((link) => link.connection === connection),
            1,
          ),
        );
      })
      .finally(() => {
        connecting = undefined;
      });
    return connecting;
  };

  const noChannelError = (cause: Error): HostError =>
    new HostError(
      "no_shell",
      login.host,
      `${login.host} refused to open an SSH session: ${cause.message}`,
      "Set MaxSessions to at least 1 in the host's sshd_config.",
      false,
      { cause },
    );

  const open = async (kind: ChannelKind, ...request: Parameters<OpenChannel>): Promise<Channel> => {
    for (let retriesLeft = maxRetries; ; ) {
      const link = links.find((one) => one.permanent + one.temporary < one.limit);
      if (!link) {
        // A command ends some time; a fact shell should not have to wait for that.
        const soon = kind === "temporary" && links.some((one) => one.temporary > 0);
        await (soon ? new Promise<void>((wake) => waiting.push(wake)) : addConnection());
        continue;
      }
      try {
        return await openOn(link, kind, ...request);
      } catch (error) {
        if (!(error instanceof ChannelRefusedError)) throw error;
        link.limit = Math.max(1, Math.min(link.limit, link.permanent + link.temporary));
        if (link.permanent + link.temporary > 0) continue;
        // Nothing of ours is open: the host may still be busy closing what was.
        if (!link.used || retriesLeft-- === 0) throw noChannelError(error);
        await sleep(retryDelayMs);
      }
    }
  };

  return {
    openPermanent: (...request) => open("permanent", ...request),
    openTemporary: (...request) => open("temporary", ...request),
    connections: () => links.map((link) => link.connection),
  };
}
