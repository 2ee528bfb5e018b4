/**
 * @module Manages an SSH connection that can be replaced safely, for example after sshd is reconfigured. The old
 * connection stays open until a new login has succeeded.
 */
import { lines, raw, type Script } from "../../shell/script.ts";
import type { PassphraseProvider } from "../auth/passphrase-provider.ts";
import type { HostQueryTimeBudget } from "../host-query-time-budget.ts";
import type { CommandResult, SshReloginControl } from "../session.ts";
import { createRequestQueue } from "../shell/request-queue.ts";
import {
  type ConnectionLifecycleEvents,
  createHostLink,
  type ReconnectingConnection,
} from "../transport/reconnecting-connection.ts";
import type { AuthenticatedSshIdentity, Transport } from "../transport/transport.ts";
import type { SshLoginSettings } from "./login.ts";
import { createLoginThrottle, type LoginThrottle } from "./login-throttle.ts";

/** The settings that override the configured ones after an apply has changed sshd or the host's address. */
export type SshdChange = Partial<Pick<SshLoginSettings, "port" | "movedAddress" | "hostKey">>;

/** The state that all sessions to the same sshd share. */
export interface SharedSshdState {
  readonly sessions: Set<SshReloginControl>;
  readonly logIn: LoginThrottle;
  moved?: SshdChange | undefined;
  /** The host key that this run has installed. Only a pool that continues the run expects it. */
  newHostKey?: string;
  /** The source of the passphrases that the user has entered, for a login by another program. */
  readonly passphrases?: PassphraseProvider;
}

export const createServerState = (): SharedSshdState => ({
  sessions: new Set(),
  logIn: createLoginThrottle(),
});

export interface RenewableConnectionEvents extends ConnectionLifecycleEvents {
  /** Calls `then` as soon as the session has no pending requests. */
  whenIdle(then: () => void): void;
}

export function createRenewableLink(
  login: SshLoginSettings,
  transport: Transport,
  time: HostQueryTimeBudget,
  server: SharedSshdState,
  events: RenewableConnectionEvents,
): ReconnectingConnection & { readonly access: SshReloginControl } {
  let authenticated: AuthenticatedSshIdentity | undefined;
  const via = (move: () => SshdChange | undefined): Transport => ({
    async connect(_, signal) {
      const connection = await server.logIn(transport, applySshdChange(login, move()), signal);
      authenticated = connection.authenticated;
      return connection;
    },
  });
  let link = createHostLink(
    login,
    via(() => server.moved),
    time,
    events,
  );
  const candidates = new Set<ReconnectingConnection>();
  const handovers = new Set<Script>();
  let holds = 0;

  async function logInAgain(script: string, move: SshdChange | undefined): Promise<CommandResult> {
    const next: ReconnectingConnection = createHostLink(
      login,
      via(() => (link === next ? server.moved : move)),
      time,
      {
        ...events,
        // The test script must prove that the new login works, so it is never retried on the old connection.
        unstarted: (requests) => (link === next ? events.unstarted(requests) : probe.requeue(requests)),
      },
    );
    const probe = createRequestQueue(next.facts, () => {});
    candidates.add(next);
    try {
      const result = await probe.mutate(script);
      if (result.status !== 0) return result;
      if (move !== undefined) server.moved = move;
      await switchTo(next);
      return result;
    } finally {
      candidates.delete(next);
      if (link !== next) await next.end();
    }
  }

  /**
   * Switches to the new connection once the session is idle. Switching earlier could interrupt or reorder pending
   * requests.
   */
  const switchTo = (next: ReconnectingConnection): Promise<void> =>
    new Promise((resolve) =>
      events.whenIdle(() => {
        const old = link;
        link = next;
        resolve(old.end());
      }),
    );

  const access: SshReloginControl = {
    current: () => authenticated,
    logInAgain(script, to) {
      // known_hosts lists the host key only under the old address and port, so require the same key at the new ones.
      const hostKey = authenticated?.hostKey;
      const isMove =
        to !== undefined &&
        (to.port !== undefined || to.movedAddress !== undefined || server.moved !== undefined);
      const move = isMove ? { ...server.moved, ...to, ...(hostKey && { hostKey }) } : server.moved;
      return logInAgain(lines([...handovers, script ?? raw(":")]).text, move);
    },
    runAtNewLogins(script) {
      handovers.add(script);
      return { [Symbol.dispose]: () => void handovers.delete(script) };
    },
    holdConnection(task) {
      holds++;
      return task().finally(() => holds--);
    },
    describeLogin: () => ({
      login: { ...login, ...server.moved, ...(server.newHostKey && { hostKey: server.newHostKey }) },
      passphrases: server.passphrases,
    }),
    recordHostKey(key) {
      server.newHostKey = key;
    },
    actsAs: (user) => authenticated?.user === user || (login.become && login.becomeUser === user),
    all: () => [...server.sessions].filter((one) => one.current() !== undefined),
  };
  server.sessions.add(access);
  return {
    access,
    channels: () => link.channels(),
    facts: () => link.facts(),
    borrowFacts: () => link.borrowFacts(),
    isEstablished: () => holds === 0 && candidates.size === 0 && link.isEstablished(),
    terminal: () => link.terminal(),
    enableTerminal: () => link.enableTerminal(),
    async end() {
      await Promise.all([link, ...candidates].map((one) => one.end()));
    },
  };
}

const applySshdChange = (login: SshLoginSettings, move: SshdChange | undefined): SshLoginSettings =>
  move?.port === undefined
    ? { ...login, ...move }
    : { ...login, ...move, defaulted: login.defaulted?.filter((name) => name !== "port") ?? [] };
