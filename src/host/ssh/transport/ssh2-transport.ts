/** @module The default transport, which uses the `ssh2` package as an in-process SSH client. */

import { setTimeout as sleep } from "node:timers/promises";
import pLimit from "p-limit";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { mayStartPrograms } from "../../../platform/process/start.ts";
import { keyTypeRounds } from "../auth/host-key.ts";
import type { PassphraseProvider } from "../auth/passphrase-provider.ts";
import { toTimerDelay } from "../concurrency.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { droppedConnectionAdvice, HostError, jumpHostAdvice, programRefusedError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { type HostEventReporter, hostLogName } from "../trace/host-event.ts";
import { createJumpHostPool, type JumpHostLease, type JumpHostPool } from "./jump-host-pool.ts";
import { type JumpHostRoute, resolveJumpPath } from "./jump-host-route.ts";
import { startProxyCommand } from "./proxy-command.ts";
import { canRetry, retryDelay, wasRefused, withAttemptCount } from "./retries.ts";
import type { Ssh2Connection } from "./ssh2-connection.ts";
import { HandshakeDroppedError } from "./ssh2-errors.ts";
import { logIn, openTcp, type SshServerStreamOpener } from "./ssh2-login.ts";
import type { LoginSettingsWarning, Transport } from "./transport.ts";

export interface Ssh2TransportOptions {
  /** Supplies the passphrase for an encrypted key if the SSH settings do not include it. */
  readonly passphrases?: PassphraseProvider;
  /** The maximum number of SSH handshakes that run at the same time (default: 64). */
  readonly handshakes?: number;
  /** Receives warnings about SSH settings, such as weak algorithms, each time a connection is opened. */
  warn?(warning: LoginSettingsWarning): void;
  /** Receives progress events while connecting, such as host key checks, offered credentials and retries. */
  readonly report?: HostEventReporter;
}

/** Creates the `ssh2` transport. No connection is opened until `connect` is called. */
export function createSsh2Transport(options: Ssh2TransportOptions = {}): Transport {
  const limitHandshakes = pLimit(options.handshakes ?? 64);
  const jumpHosts = createJumpHostPool((jumpPath, signal) => connectAlongPath(jumpPath, signal));

  const connectAlongPath = async (jumpPath: JumpHostRoute, signal: AbortSignal): Promise<Ssh2Connection> => {
    const { via } = jumpPath;
    if (via !== "network")
      options.report?.({ host: hostLogName(jumpPath.login), kind: "login", text: describeRoute(via) });
    const passphrase = await options.passphrases?.(jumpPath.login);
    const login = passphrase === undefined ? jumpPath.login : { ...jumpPath.login, passphrase };
    // Connect to the jump host before taking one of the slots for concurrent handshakes. Otherwise the hosts
    // behind it could hold every slot while they wait for it, which would deadlock.
    const jumpHost =
      via !== "network" && "jumpHost" in via
        ? await acquireJumpHost(jumpHosts, login, via.jumpHost, signal)
        : undefined;
    try {
      const connection = await limitHandshakes(() =>
        logInWithRetries(login, createStreamOpener(jumpPath, jumpHost), signal, options),
      );
      connection.ended.then(() => jumpHost?.release());
      return connection;
    } catch (error) {
      jumpHost?.release();
      throw error;
    }
  };
  return {
    async connect(login, signal) {
      const jumpPath = await resolveJumpPath(login);
      for (const text of collectWarnings(jumpPath)) options.warn?.({ about: "ssh_config", text });
      return connectAlongPath(jumpPath, signal);
    },
  };
}

const describeRoute = (via: Exclude<JumpHostRoute["via"], "network">): string =>
  "jumpHost" in via
    ? `connecting through ${via.jumpHost.login.host}`
    : "connecting through the proxy command";

function createStreamOpener(
  { login, via }: JumpHostRoute,
  jumpHost: JumpHostLease | undefined,
): SshServerStreamOpener {
  if (jumpHost) {
    return async () => ({
      stream: await jumpHost.connection.forward(login.address, login.port).catch((error) => {
        throw wrapJumpHostError(login, error);
      }),
    });
  }
  if (via !== "network" && "command" in via) {
    if (!mayStartPrograms()) throw programRefusedError(login.host, "The proxy command");
    return async () => startProxyCommand(via.command);
  }
  return (signal) => openTcp(login, signal);
}

async function acquireJumpHost(
  jumpHosts: JumpHostPool,
  login: EffectiveLoginSettings,
  jumpHost: JumpHostRoute,
  signal: AbortSignal,
): Promise<JumpHostLease> {
  try {
    return await jumpHosts.acquire(jumpHost, signal);
  } catch (error) {
    throw wrapJumpHostError(login, error);
  }
}

/** Wraps a jump host's error so that it is reported for the target host. The message names both hosts. */
function wrapJumpHostError(login: EffectiveLoginSettings, error: unknown): unknown {
  if (!(error instanceof HostError) || error.code === "closed") return error;
  const message = `Cannot reach ${login.host} through its jump host: ${error.message}`;
  return new HostError(error.code, login.host, message, jumpHostAdvice(error, login.hostKeyAdvice), false, {
    cause: error,
  });
}

function collectWarnings({ login, via }: JumpHostRoute): readonly string[] {
  return [
    ...login.warnings,
    ...(via !== "network" && "jumpHost" in via ? collectWarnings(via.jumpHost) : []),
  ];
}

/** Connects and authenticates, retrying transient failures until the connect timeout expires. */
async function logInWithRetries(
  login: EffectiveLoginSettings,
  open: SshServerStreamOpener,
  signal: AbortSignal,
  { report, warn }: Ssh2TransportOptions,
): Promise<Ssh2Connection> {
  const weak = warn && ((text: string): void => warn({ about: "algorithms", text }));
  const log = report && ((text: string): void => report({ host: hostLogName(login), kind: "login", text }));
  const deadline = Date.now() + toTimerDelay(login.connectTimeout);
  const rounds = [...keyTypeRounds(login)];
  for (let attempts = 1; ;) {
    try {
      return await logIn(login, {
        open,
        keyTypes: rounds[0]!,
        limit: deadline - Date.now(),
        signal,
        report: log,
        warn: weak,
      });
    } catch (error) {
      if (error instanceof HostError && error.code === "host_key_changed" && rounds.length > 1) {
        rounds.shift();
        log?.("retrying with another host key type");
        continue;
      }
      const failure =
        error instanceof HandshakeDroppedError ? "dropped" : wasRefused(error) ? "refused" : undefined;
      if (failure === undefined) throw toHostError(login, error);
      const pause = retryDelay(attempts);
      if (!canRetry(login, failure, attempts) || Date.now() + pause >= deadline)
        throw finalError(login, error, attempts);
      attempts++;
      log?.(`retrying in ${Math.round(pause)} ms: ${(error as Error).message}`);
      await sleep(pause, undefined, { signal }).catch(() => {});
    }
  }
}

const finalError = (login: SshLoginSettings, error: unknown, attempts: number): HostError =>
  error instanceof HandshakeDroppedError
    ? handshakeDroppedError(login, attempts, error)
    : withAttemptCount(toHostError(login, error), attempts);

/** Converts an unexpected error to a HostError, so that the message names the host. */
function toHostError(login: SshLoginSettings, error: unknown): HostError {
  if (error instanceof HostError) return error;
  const message = `Failed to log in to ${login.host}: ${systemReason(error)}`;
  return new HostError("unreachable", login.host, message, "", false, { cause: error });
}

function handshakeDroppedError(login: SshLoginSettings, attempts: number, cause: Error): HostError {
  return new HostError(
    "unreachable",
    login.host,
    `${login.address} port ${login.port} closed the connection ${attempts === 1 ? "" : `${attempts} times `}before keys were exchanged: ${cause.message}`,
    droppedConnectionAdvice,
    false,
    { cause },
  );
}
