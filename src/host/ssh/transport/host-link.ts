/**
 * @module The connection of a session: opened when first needed, reopened after it was lost, closed on demand.
 */
import { needsDialogue } from "../auth/become-dialogue.ts";
import { type HostError, TerminalRequiredError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import type { ReadBudget } from "../read-budget.ts";
import type { ChannelPool } from "../shell/channel-pool.ts";
import { createChannelPool } from "../shell/channel-pool.ts";
import type { FactRequest, FactShell } from "../shell/fact-shell.ts";
import { openFactShell } from "../shell/fact-shell.ts";
import type { Transport } from "./transport.ts";

export interface HostLink {
  /** @throws HostError as `Transport.connect` */
  channels(): Promise<ChannelPool>;
  /** @throws HostError as {@link channels} and `openFactShell` */
  facts(): Promise<FactShell>;
  /** Whether shells on this host have a terminal. */
  terminal(): boolean;
  /** From now on they have. */
  enableTerminal(): void;
  /** Ends the connection and forgets what failed; whatever waits fails. The next call connects anew. */
  end(): Promise<void>;
}

/** Milliseconds for which what failed is not tried again: a plan asks about many steps, one after another. */
const failureCacheMs = 30_000;

/** One connection, standing or being made. */
interface ActiveConnection {
  readonly channels: Promise<ChannelPool>;
  facts: Promise<FactShell> | undefined;
  /** Gives up connecting. */
  readonly stop: AbortController;
}

export interface LinkEvents {
  /** A channel was opened. */
  channel(): void;
  /** A fact shell took requests and surely did not begin them. */
  unstarted(requests: readonly FactRequest[]): void;
  /** The host sends what nobody asked for: it is not to be asked again. */
  flooded(error: HostError): void;
}

/** @param time that the host has for what is read in its fact shells */
export function createHostLink(
  login: Login,
  transport: Transport,
  time: ReadBudget,
  events: LinkEvents,
): HostLink {
  let line: ActiveConnection | undefined;
  // doas reads passwords from a terminal only.
  let terminal = needsDialogue(login, false) && login.becomeMethod === "doas";

  const connect = (): ActiveConnection => {
    const stop = new AbortController();
    const openConnection = () => transport.connect(login, stop.signal);
    const forget = (): void => {
      if (line === created) line = undefined;
    };
    const channels = openConnection().then((connection) => {
      connection.ended.then((error) => {
        forget();
        if (error?.code === "too_much") events.flooded(error);
      });
      return createChannelPool(login, connection, openConnection, events.channel);
    });
    channels.catch(() => setTimeout(forget, failureCacheMs).unref());
    const created: ActiveConnection = { channels, facts: undefined, stop };
    return created;
  };

  const openFacts = async (active: ActiveConnection): Promise<FactShell> => {
    const { openPermanent } = await active.channels;
    try {
      return await openFactShell(openPermanent, login, terminal, time, {
        flooded: events.flooded,
        over(unstarted, terminalWanted) {
          active.facts = undefined;
          terminal ||= terminalWanted === true;
          if (unstarted.length > 0) events.unstarted(unstarted);
        },
      });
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
      const connections = await old.channels.then(
        (channels) => channels.connections(),
        () => [],
      );
      await Promise.all(connections.map((connection) => connection.end()));
    },
  };
}

const ignore = (): void => {};
