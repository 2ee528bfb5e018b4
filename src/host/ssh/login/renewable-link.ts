/**
 * @module A link that can log in a second time while its first login still stands, and then go on with the new one.
 */
import type { ReadingTime } from "../reading-time.ts";
import type { Access, Answer } from "../session.ts";
import { createAskQueue } from "../shell/ask-queue.ts";
import { createLink, type Link, type LinkEvents } from "../transport/link.ts";
import type { Authenticated, Transport } from "../transport/transport.ts";
import type { Login } from "./login.ts";

/** Settings that replace a login's own once sshd listens on another port. */
type Move = Pick<Login, "port" | "hostKey">;

/** What the sessions with one sshd share. */
export interface Server {
  readonly sessions: Set<Access>;
  moved?: Move;
}

export const newServer = (): Server => ({ sessions: new Set() });

export interface RenewableLinkEvents extends LinkEvents {
  /** Calls `then` as soon as no request waits for an answer. */
  whenIdle(then: () => void): void;
}

export function createRenewableLink(
  login: Login,
  transport: Transport,
  time: ReadingTime,
  server: Server,
  events: RenewableLinkEvents,
): Link & { readonly access: Access } {
  let authenticated: Authenticated | undefined;
  const via = (move: () => Move | undefined): Transport => ({
    async connect(_, signal) {
      const connection = await transport.connect(movedLogin(login, move()), signal);
      authenticated = connection.authenticated;
      return connection;
    },
  });
  let link = createLink(
    login,
    via(() => server.moved),
    time,
    events,
  );
  const candidates = new Set<Link>();

  async function logInAgain(script: string, move: Move | undefined): Promise<Answer> {
    const next: Link = createLink(
      login,
      via(() => (link === next ? server.moved : move)),
      time,
      {
        ...events,
        // The script proves that the new login works, so it must never fall back on the old one.
        unstarted: (requests) => (link === next ? events.unstarted(requests) : probe.again(requests)),
      },
    );
    const probe = createAskQueue(next.facts, () => {});
    candidates.add(next);
    try {
      const answer = await probe.act(script);
      if (answer.status !== 0) return answer;
      if (move !== undefined) server.moved = move;
      await switchTo(next);
      return answer;
    } finally {
      candidates.delete(next);
      if (link !== next) await next.end();
    }
  }

  /** Requests are answered in order only within one shell, and those that run must not be cut off. */
  const switchTo = (next: Link): Promise<void> =>
    new Promise((resolve) =>
      events.whenIdle(() => {
        const old = link;
        link = next;
        resolve(old.end());
      }),
    );

  const access: Access = {
    current: () => authenticated,
    logInAgain(script, port) {
      // known_hosts has the key under the old port; it is the one that was accepted there.
      const hostKey = authenticated?.hostKey;
      const move = port === undefined ? server.moved : { port, ...(hostKey && { hostKey }) };
      return logInAgain(script?.text ?? ":", move);
    },
    actsAs: (user) => authenticated?.user === user || (login.become && login.becomeUser === user),
    all: () => [...server.sessions].filter((one) => one.current() !== undefined),
  };
  server.sessions.add(access);
  return {
    access,
    channels: () => link.channels(),
    facts: () => link.facts(),
    terminal: () => link.terminal(),
    giveTerminal: () => link.giveTerminal(),
    async end() {
      await Promise.all([link, ...candidates].map((one) => one.end()));
    },
  };
}

const movedLogin = (login: Login, move: Move | undefined): Login =>
  move === undefined
    ? login
    : { ...login, ...move, defaulted: login.defaulted?.filter((name) => name !== "port") ?? [] };
