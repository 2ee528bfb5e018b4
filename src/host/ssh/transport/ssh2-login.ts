/** @module Performs one attempt to connect and log in with `ssh2`, with a single timeout for all stages. */
import { connect as connectTcp } from "node:net";
import type { Duplex } from "node:stream";
import type { AnyAuthMethod, AuthHandlerMiddleware } from "ssh2";
import ssh2 from "ssh2";
import { fingerprint, keyType } from "../../shell/ssh-keys.ts";
import type { AuthenticationState } from "../auth/authentication.ts";
import { createAuthentication } from "../auth/authentication.ts";
import type { HostKeyVerifier } from "../auth/host-key.ts";
import { loadHostKeyPolicy } from "../auth/host-key.ts";
import { deferred, toTimerDelay } from "../concurrency.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { HostError, printableExcerpt } from "../host-error.ts";
import { probeHostCertificate } from "./certificate-probe.ts";
import { type NegotiatedAlgorithms, offeredAlgorithms, weakAlgorithmWarnings } from "./offered-algorithms.ts";
import { captureGreeting, captureServerMessages, ignoreAnnouncedKeys } from "./server-messages.ts";
import { type MonitoredSocket, type Ssh2Connection, wrapClient } from "./ssh2-connection.ts";
import type { Ssh2Error } from "./ssh2-errors.ts";
import {
  closedEarlyError,
  HandshakeDroppedError,
  isSigningError,
  type LoginProgress,
  loginTimeoutError,
  passwordExpiredError,
  translateSsh2Error,
} from "./ssh2-errors.ts";
import { type TrafficMonitor, watchTraffic } from "./traffic-monitor.ts";
import type { AuthenticatedSshIdentity } from "./transport.ts";

/** The byte stream to a host's sshd. */
export interface SshServerStream {
  readonly stream: Duplex;
  /** Returns the exit reason and output of the proxy command, if the stream uses one and it has exited. */
  exitDetails?(): string | undefined;
}

/**
 * Opens the stream to a host's sshd. It rejects with a HostError, or with a system error for a direct TCP connection.
 */
export type SshServerStreamOpener = (signal: AbortSignal) => Promise<SshServerStream>;

/** The options for one login attempt. */
export interface LoginAttemptOptions {
  readonly open: SshServerStreamOpener;
  /** The host key types to prefer, in addition to the types that are already on record for this host. */
  readonly keyTypes: readonly string[];
  /** The timeout for the whole attempt in milliseconds. */
  readonly limit: number;
  readonly signal: AbortSignal;
  /** Receives progress messages for the log. */
  readonly report?: ((text: string) => void) | undefined;
  /** Receives warnings about weak algorithms. */
  readonly warn?: ((warning: string) => void) | undefined;
}

/** The mutable state of a login attempt. */
interface LoginAttemptState extends LoginProgress {
  /** The error for a rejected host key, which takes precedence over any error from `ssh2`. */
  refusedKey?: HostError;
  hostKey?: Buffer;
  opened?: SshServerStream;
  traffic?: TrafficMonitor;
  /**
   * The host's response to the most recently offered credential. It is kept until the authentication handler reads it.
   */
  lastAuthFailure?: { readonly methods: readonly string[]; readonly partial: boolean };
  /** Whether the host has responded to any authentication request. */
  hasAuthResponse?: true;
  /** The banner that the host sent before its first authentication response. */
  banner: string;
}

/** The maximum number of characters of server messages that are kept. */
const maxServerTextLength = 4000;
/** The maximum number and length of the debug lines about the host's algorithms that are kept. */
const [maxDebugLines, maxDebugLineLength] = [32, 2000];

/**
 * Connects to a host and authenticates.
 * @throws HandshakeDroppedError if the connection closed before the key exchange, or HostError for other failures
 */
export async function logIn(
  login: EffectiveLoginSettings,
  attempt: LoginAttemptOptions,
): Promise<Ssh2Connection> {
  const { signal } = attempt;
  const [policy, authentication] = await Promise.all([loadHostKeyPolicy(login), createAuthentication(login)]);
  const algorithms = offeredAlgorithms(login, [...policy.preferred, ...attempt.keyTypes]);
  const client = new ssh2.Client();
  const outcome = deferred<void>();
  const stop = new AbortController();
  const progress: LoginAttemptState = {
    stage: "connecting",
    reported: "",
    banner: "",
    algorithms: [],
    wantsNewPassword: false,
  };
  const timer = setTimeout(
    () => outcome.reject(loginTimeoutError(login, progress)),
    Math.max(0, attempt.limit),
  );
  const abort = (): void =>
    outcome.reject(
      new HostError("closed", login.host, `The attempt to connect to ${login.host} was cancelled`),
    );
  signal.addEventListener("abort", abort);
  if (signal.aborted) abort();

  const fail = (error: Ssh2Error): void => {
    // An ssh-agent or signing error affects only the key that is being tried, and `ssh2` moves on to the next one.
    if (error.level === "agent" || isSigningError(error)) return;
    outcome.reject(
      findRootCause(login, progress) ?? translateSsh2Error(login, progress, error, authentication),
    );
  };
  client.on("error", fail);
  client.on("close", () => {
    const reported = `${progress.banner}\n${progress.reported}`;
    outcome.reject(
      findRootCause(login, progress) ?? closedEarlyError(login, { ...progress, reported }, authentication),
    );
  });
  client.on("ready", () => outcome.resolve());
  let onExcess = (why: string): void =>
    outcome.reject(new HostError("unreachable", login.host, `Failed to log in to ${login.host}: ${why}`));
  trackHandshake(client, progress, (negotiated) => {
    for (const text of weakAlgorithmWarnings(login, negotiated)) attempt.warn?.(text);
  });
  const begin = (opened: SshServerStream): void => {
    progress.opened = opened;
    if (stop.signal.aborted) return void opened.stream.destroy();
    progress.stage = "exchanging keys";
    // This listener runs before `ssh2` has tagged the error with a `level`, so set the level here.
    opened.stream.prependListener("error", (error) => fail(Object.assign(error, { level: "client-socket" })));
    client.connect({
      ...connectConfig(login, policy, attempt, progress),
      algorithms,
      sock: opened.stream,
      authHandler: createAuthHandler(authentication, policy, progress, attempt.report, outcome.reject),
    });
    ignoreAnnouncedKeys(client);
    progress.traffic = watchTraffic(opened.stream, (why) => onExcess(why));
    collectServerMessages(client, opened, progress, () =>
      outcome.reject(passwordExpiredError(login, `${progress.banner}\n${progress.reported}`)),
    );
  };
  openChecked(attempt.open, policy, algorithms, stop.signal).then(begin, (error) =>
    error instanceof HostError || error instanceof HandshakeDroppedError
      ? outcome.reject(error)
      : fail(error as Ssh2Error),
  );

  try {
    await outcome.promise;
    const wire: MonitoredSocket = {
      socket: progress.opened!.stream,
      traffic: progress.traffic!,
      onExcess(excess) {
        onExcess = excess;
      },
    };
    const authenticated = toAuthenticatedLogin(login, authentication.lastOfferedKey(), progress.hostKey!);
    return { ...wrapClient(client, wire, login), authenticated };
  } catch (error) {
    stop.abort();
    progress.opened?.stream.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
  }
}

/**
 * Opens the stream to the host's sshd. If the host certificate must be checked, it is first fetched over a separate
 * connection.
 */
async function openChecked(
  open: SshServerStreamOpener,
  { checkCertificate }: HostKeyVerifier,
  algorithms: ssh2.Algorithms,
  signal: AbortSignal,
): Promise<SshServerStream> {
  if (checkCertificate !== undefined) {
    const probe = await open(signal);
    const certificate = await probeHostCertificate(probe.stream, algorithms, signal).catch((error) => {
      // Ignore a proxy command failure here. The real login will fail in the same way and report the command's output.
      if (probe.exitDetails?.() === undefined) throw error;
      return undefined;
    });
    const refusal = certificate && checkCertificate(certificate);
    if (refusal !== undefined) throw refusal;
  }
  return open(signal);
}

function toAuthenticatedLogin(
  { user, port }: EffectiveLoginSettings,
  key: Buffer | undefined,
  hostKey: Buffer,
): AuthenticatedSshIdentity {
  const text = (wire: Buffer): string => `${keyType(wire)} ${wire.toString("base64")}`;
  return { user, port, key: key === undefined ? null : text(key), hostKey: text(hostKey) };
}

/** Sets the progress to "logging in" after the key exchange, and calls `negotiated` once with the agreed algorithms. */
function trackHandshake(
  client: ssh2.Client,
  progress: LoginAttemptState,
  negotiated: (outcome: NegotiatedAlgorithms) => void,
): void {
  client.on("handshake", () => {
    progress.stage = "logging in";
  });
  client.once("handshake", negotiated);
}

/** Saves the server's messages in `progress`, so that they can be quoted if authentication fails. */
function collectServerMessages(
  client: ssh2.Client,
  { stream }: SshServerStream,
  progress: LoginAttemptState,
  expired: () => void,
): void {
  const add = (before: string, text: string): string =>
    `${before}\n${text}`.trim().slice(-maxServerTextLength);
  const reported = (text: string): void => {
    if (progress.stage === "logging in" && !progress.hasAuthResponse)
      progress.banner = add(progress.banner, text);
    else progress.reported = add(progress.reported, text);
  };
  captureGreeting(stream, reported);
  captureServerMessages(client, {
    message: reported,
    authFailure(methods, partial) {
      progress.hasAuthResponse = true;
      progress.lastAuthFailure = { methods, partial };
    },
    wantsNewPassword() {
      progress.wantsNewPassword = true;
      expired();
    },
  });
}

/**
 * Returns the error for a rejected host key or a failed proxy command, which is more specific than the error from
 * `ssh2`.
 */
const findRootCause = (
  login: EffectiveLoginSettings,
  { refusedKey, opened }: LoginAttemptState,
): HostError | undefined => refusedKey ?? proxyCommandError(login, opened);

const connectConfig = (
  login: EffectiveLoginSettings,
  policy: HostKeyVerifier,
  { report }: LoginAttemptOptions,
  progress: LoginAttemptState,
): ssh2.ConnectConfig => ({
  username: login.user,
  readyTimeout: 0,
  keepaliveInterval: toTimerDelay(login.keepalive),
  keepaliveCountMax: login.keepaliveCount,
  // The debug output is the only source for the host's algorithm lists.
  debug(text) {
    if (text.startsWith("Handshake: (remote)") && progress.algorithms.length < maxDebugLines)
      progress.algorithms.push(text.slice(0, maxDebugLineLength));
  },
  hostVerifier: createHostVerifier(policy, report, progress),
});

/** Opens a direct TCP connection to a host. */
export function openTcp(login: EffectiveLoginSettings, signal: AbortSignal): Promise<SshServerStream> {
  const stream = connectTcp({ host: login.address, port: login.port, noDelay: true });
  return new Promise((resolve, reject) => {
    signal.addEventListener("abort", () => stream.destroy(), { once: true });
    stream.once("error", reject);
    stream.once("connect", () => {
      stream.off("error", reject);
      resolve({ stream });
    });
  });
}

/**
 * Returns an error if the proxy command has exited, which explains a failure better than the resulting connection loss.
 */
function proxyCommandError(
  login: EffectiveLoginSettings,
  opened: SshServerStream | undefined,
): HostError | undefined {
  const exitDetails = opened?.exitDetails?.();
  if (exitDetails === undefined) return undefined;
  return new HostError(
    "unreachable",
    login.host,
    `The proxy command for ${login.host} failed: ${exitDetails}`,
  );
}

/** Creates the `hostVerifier` callback for `ssh2`. It stores the accepted key or the refusal in `progress`. */
function createHostVerifier(
  policy: HostKeyVerifier,
  report: LoginAttemptOptions["report"],
  progress: LoginAttemptState,
) {
  return (key: Buffer): boolean => {
    const refusal = policy.verify(key);
    report?.(`host key ${fingerprint(key)} (${keyType(key)}) ${refusal ? "refused" : "accepted"}`);
    if (refusal) progress.refusedKey = refusal;
    else progress.hostKey = key;
    return refusal === undefined;
  };
}

function createAuthHandler(
  authentication: AuthenticationState,
  policy: HostKeyVerifier,
  progress: LoginAttemptState,
  report: LoginAttemptOptions["report"],
  failed: (error: unknown) => void,
): AuthHandlerMiddleware {
  // Read the server's last response from `progress` instead of the arguments, because `ssh2` does not report partial
  // authentication success for ssh-agent keys.
  return (_accepted, _partial, offer) => {
    const { methods: accepted, partial } = progress.lastAuthFailure ?? { methods: null, partial: false };
    delete progress.lastAuthFailure;
    if (accepted)
      report?.(
        `the host accepts ${printableExcerpt(accepted.join(", "))}${partial ? ", and requires further authentication" : ""}`,
      );
    policy
      .recorded()
      .then(() => authentication.next(accepted, partial))
      .then((method) => {
        report?.(
          method ? `trying ${authentication.lastOfferLabel()}` : "no more authentication methods to try",
        );
        return method;
      })
      // `false` signals that no methods remain, but the type declarations omit this value.
      .then((method) => offer(method ?? (false as unknown as AnyAuthMethod)))
      .catch(failed);
  };
}
