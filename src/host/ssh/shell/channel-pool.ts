/** @module Opens SSH channels without exceeding the server's limit per connection (`MaxSessions` in sshd_config(5)). */
import { setTimeout as sleep } from "node:timers/promises";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { SpareChannel } from "../session.ts";
import type { ChannelEvents, Connection } from "../transport/transport.ts";
import { ChannelRefusedError } from "../transport/transport.ts";
import type { ChannelOpener, LoginChannel } from "./shell.ts";

/** Opens SSH channels to one host without exceeding its `MaxSessions` limit. */
export interface ChannelPool {
  /** Opens a long-lived channel for the persistent shell that runs built-in scripts. */
  readonly openPermanent: ChannelOpener;
  /** Opens a channel for one command, and waits first if the host's limit has been reached. */
  readonly openTemporary: ChannelOpener;
  /** Opens a channel for a later command. It fails instead of waiting, retrying or opening another connection. */
  readonly openSpare: ChannelOpener;
  /** The spare channels that no command has claimed. They are closed if a command would otherwise wait for them. */
  readonly spares: Set<SpareChannel>;
  /** Returns all open connections. */
  connections(): readonly Connection[];
}

/** The default of sshd's MaxSessions. A connection's limit is lowered when the host refuses a channel. */
const defaultLimit = 10;

/**
 * How many times to retry, and how long to wait, if the host refuses a new channel even though no other channel is
 * open.
 */
const maxRetries = 20;
const retryDelayMs = 50;

type SshChannelLifetime = "permanent" | "temporary";

interface PooledConnection {
  readonly connection: Connection;
  /** Whether a channel has ever been opened on the connection. */
  used: boolean;
  limit: number;
  permanent: number;
  temporary: number;
}

/**
 * Creates the pool of SSH channels for one host.
 * @param first the initial connection
 * @param connectAnother opens an additional connection, which is needed if the persistent shell occupies the only
 *   channel that the server allows
 * @param onOpened called whenever a channel has been opened
 */
export function createChannelPool(
  login: SshLoginSettings,
  first: Connection,
  connectAnother: () => Promise<Connection>,
  onOpened: () => void,
): ChannelPool {
  const links: PooledConnection[] = [
    { connection: first, used: false, limit: defaultLimit, permanent: 0, temporary: 0 },
  ];
  let waiting: (() => void)[] = [];
  let connecting: Promise<void> | undefined;
  const spares = new Set<SpareChannel>();
  const findFreeLink = () => links.find((one) => one.permanent + one.temporary < one.limit);

  const release = (link: PooledConnection, kind: SshChannelLifetime): void => {
    link[kind]--;
    const waiters = waiting;
    waiting = [];
    for (const wake of waiters) wake();
  };

  const waitForRelease = (): Promise<void> =>
    new Promise((wake) => {
      waiting.push(wake);
      for (const spare of spares) spare.close();
    });

  const openOn = async (
    link: PooledConnection,
    kind: SshChannelLifetime,
    ...[command, events, terminal]: Parameters<ChannelOpener>
  ): Promise<LoginChannel> => {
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
        user: link.connection.authenticated?.user ?? link.connection.user ?? login.user,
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

  const open = async (
    kind: SshChannelLifetime,
    ...request: Parameters<ChannelOpener>
  ): Promise<LoginChannel> => {
    for (let retriesLeft = maxRetries; ;) {
      const link = findFreeLink();
      if (!link) {
        // All channels are in use. A command can wait for another running command to free one. If there is nothing to
        // wait for, or the channel is for the persistent shell, open another connection.
        const soon = kind === "temporary" && links.some((one) => one.temporary > 0);
        await (soon ? waitForRelease() : addConnection());
        continue;
      }
      try {
        return await openOn(link, kind, ...request);
      } catch (error) {
        if (!(error instanceof ChannelRefusedError)) throw error;
        link.limit = Math.max(1, Math.min(link.limit, link.permanent + link.temporary));
        if (link.permanent + link.temporary > 0) continue;
        // No channel is open on our side, but the host may still be closing the previous one.
        if (!link.used || retriesLeft-- === 0) throw noChannelError(error);
        await sleep(retryDelayMs);
      }
    }
  };

  return {
    openPermanent: (...request) => open("permanent", ...request),
    openTemporary: (...request) => open("temporary", ...request),
    openSpare(...request) {
      const link = findFreeLink();
      return link
        ? openOn(link, "temporary", ...request)
        : Promise.reject(new ChannelRefusedError("no room"));
    },
    spares,
    connections: () => links.map((link) => link.connection),
  };
}
