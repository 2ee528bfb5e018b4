/**
 * @module Limits the failed logins at one sshd. Since OpenSSH 9.8, each of them adds 5 s to a penalty for the client's
 * address, and sshd drops all its connections once the penalty exceeds 15 s (`PerSourcePenalties` in sshd_config(5)).
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { HostError, LoginAbortedError } from "../host-error.ts";
import type { Connection, Transport } from "../transport/transport.ts";
import { connectionKey, type SshLoginSettings } from "./login.ts";

const penaltyMs = 5000;

/** Opens a connection over the transport as soon as a failure could not block the next login. */
export type LoginThrottle = (
  transport: Transport,
  login: SshLoginSettings,
  signal: AbortSignal,
) => Promise<Connection>;

/**
 * Creates the throttle for one sshd. A login waits for a running login with the same credentials, and shares its failure.
 * It also waits while more than one penalty is outstanding.
 */
export function createLoginThrottle(): LoginThrottle {
  const running = new Map<string, Promise<Connection>>();
  let penaltyEnd = 0;

  const connect: LoginThrottle = async (transport, login, signal) => {
    const delay = penaltyEnd - penaltyMs - performance.now();
    if (delay > 0) await sleep(delay, undefined, { signal }).catch(() => {});
    return transport.connect(login, signal).catch((error: unknown) => {
      if (
        error instanceof LoginAbortedError ||
        (error instanceof HostError && error.code === "login_refused")
      )
        penaltyEnd = Math.max(penaltyEnd, performance.now()) + penaltyMs;
      throw error;
    });
  };

  return async (transport, login, signal) => {
    const { become, becomeUser, becomeMethod, becomePassword, ...credentials } = login;
    const key = connectionKey(credentials);
    const earlier = running.get(key);
    if (earlier === undefined) {
      const attempt = connect(transport, login, signal).finally(() => running.delete(key));
      running.set(key, attempt);
      return attempt;
    }
    await Promise.race([earlier, once(AbortSignal.any([signal]), "abort")]).catch((error: unknown) => {
      if (!(error instanceof HostError && error.code === "closed")) throw error;
    });
    return connect(transport, login, signal);
  };
}
