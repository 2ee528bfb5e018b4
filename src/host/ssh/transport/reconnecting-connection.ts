/** @module Manages the SSH connection to a host. The connection is opened on first use, and reopened if it is lost. */
import { needsDialogue } from "../auth/become-prompt.ts";
import { type HostError, TerminalRequiredError } from "../host-error.ts";
import type { HostQueryTimeBudget } from "../host-query-time-budget.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { ChannelPool } from "../shell/channel-pool.ts";
import { createChannelPool } from "../shell/channel-pool.ts";
import type { FactShell, PersistentShellRequest } from "../shell/fact-shell.ts";
import { openFactShell } from "../shell/fact-shell.ts";
import type { BorrowedShell } from "../shell/shell-reservations.ts";
import type { Transport } from "./transport.ts";

export interface ReconnectingConnection {
  /**
   * Returns the pool of SSH channels to the host, and connects first if necessary.
   * @throws HostError if connecting or authenticating fails
   */
  channels(): Promise<ChannelPool>;
  /**
   * Returns the persistent shell that runs queries on the host, and starts it first if necessary.
   * @throws HostError if the connection fails or the shell cannot be started
   */
  facts(): Promise<FactShell>;
  /**
   * Takes the running persistent shell, so that {@link facts} starts a new one. Returns undefined if no shell is
   * running, or if it has a terminal, which delays the output of scripts.
   */
  borrowFacts(): BorrowedShell | undefined;
  /** Returns whether the connection is open and no login is in progress. */
  isEstablished(): boolean;
  /** Returns whether shells on this host are opened with a terminal. */
  terminal(): boolean;
  /** Requests a terminal for all shells that are opened from now on. */
  enableTerminal(): void;
  /** Closes the connection, rejects pending requests and clears cached failures. The next call reconnects. */
  end(): Promise<void>;
}

/**
 * How long a connection failure is cached. Without the cache, a plan would wait for an unreachable host to time out
 * once per step.
 */
const failureCacheMs = 30_000;

/** A connection that is open or being opened. */
interface ActiveConnection {
  readonly channels: Promise<ChannelPool>;
  isEstablished?: true;
  facts: Promise<FactShell> | undefined;
  /** The value of {@link facts} once it has resolved. */
  shared?: FactShell | undefined;
  /** The shells that have been borrowed and are still running. */
  readonly borrowed: Set<FactShell>;
  /** Aborts the connection attempt. */
  readonly stop: AbortController;
}

export interface ConnectionLifecycleEvents {
  /** Called when a channel has been opened. */
  channel(): void;
  /**
   * Called with requests that were sent to the host's persistent shell but never started, and are therefore safe to
   * retry.
   */
  unstarted(requests: readonly PersistentShellRequest[]): void;
  /** Called when the host has sent too much data. No further requests may be sent to it. */
  flooded(error: HostError): void;
  /** Called with each new persistent shell. It returns the shell that receives the requests instead. */
  wrapShell?(shell: FactShell): FactShell;
}

/**
 * Creates an SSH connection that is opened on first use, and reopened if it is lost.
 * @param time limits how long queries in the host's persistent shell may take
 */
export function createHostLink(
  login: SshLoginSettings,
  transport: Transport,
  time: HostQueryTimeBudget,
  events: ConnectionLifecycleEvents,
): ReconnectingConnection {
  let line: ActiveConnection | undefined;
  // doas only accepts a password from a terminal, so request one from the start.
  let terminal = needsDialogue(login, false) && login.becomeMethod === "doas";

  const connect = (): ActiveConnection => {
    const stop = new AbortController();
    const openConnection = () => transport.connect(login, stop.signal);
    const forget = (): void => {
      if (line === created) line = undefined;
    };
    const channels = openConnection().then((connection) => {
      created.isEstablished = true;
      connection.ended.then((error) => {
        forget();
        if (error?.code === "too_much") events.flooded(error);
      });
      return createChannelPool(login, connection, openConnection, events.channel);
    });
    channels.catch(() => setTimeout(forget, failureCacheMs).unref());
    const created: ActiveConnection = { channels, facts: undefined, borrowed: new Set(), stop };
    return created;
  };

  const openFacts = async (active: ActiveConnection): Promise<FactShell> => {
    const { openPermanent } = await active.channels;
    // It is unset if the shell ends before it has started, as it does when sudo requires a terminal.
    let shell: FactShell | undefined;
    try {
      shell = await openFactShell(openPermanent, login, terminal, time, {
        flooded: events.flooded,
        ended(unstarted, terminalWanted) {
          if (shell) active.borrowed.delete(shell);
          if (shell && active.shared === shell) active.facts = active.shared = undefined;
          terminal ||= terminalWanted === true;
          if (unstarted.length > 0) events.unstarted(unstarted);
        },
      });
      shell = events.wrapShell?.(shell) ?? shell;
      active.shared = shell;
      return shell;
    } catch (error) {
      if (!(error instanceof TerminalRequiredError) || terminal) throw error;
      terminal = true;
      return openFacts(active);
    }
  };

  return {
    channels() {
      line ??= connect();
      return line.channels;
    },
    facts() {
      line ??= connect();
      const active = line;
      if (active.facts) return active.facts;
      const facts = openFacts(active);
      facts.catch(() =>
        setTimeout(() => {
          if (active.facts === facts) active.facts = undefined;
        }, failureCacheMs).unref(),
      );
      active.facts = facts;
      return facts;
    },
    borrowFacts() {
      const active = line;
      const shell = active?.shared;
      if (active === undefined || shell === undefined || terminal) return undefined;
      active.facts = active.shared = undefined;
      active.borrowed.add(shell);
      const giveBack = (): boolean => {
        if (active.facts !== undefined || !active.borrowed.delete(shell)) return false;
        active.facts = Promise.resolve(shell);
        active.shared = shell;
        return true;
      };
      return { shell, giveBack };
    },
    isEstablished: () => line?.isEstablished === true,
    terminal: () => terminal,
    enableTerminal() {
      terminal = true;
    },
    async end() {
      const old = line;
      line = undefined;
      if (!old) return;
      old.stop.abort();
      old.facts?.then((shell) => shell.close(), ignore);
      for (const shell of old.borrowed) shell.close();
      const connections = await old.channels.then(
        (channels) => channels.connections(),
        () => [],
      );
      await Promise.all(connections.map((connection) => connection.end()));
    },
  };
}

const ignore = (): void => {};
