/**
 * @module One attempt to connect and log in with `ssh2`, every stage of it under one time limit.
 */
import { connect as connectTcp } from "node:net";
import type { Duplex } from "node:stream";
import type { AnyAuthMethod, AuthHandlerMiddleware } from "ssh2";
import ssh2 from "ssh2";
import { fingerprint, keyType } from "../../shell/ssh-keys.ts";
import type { Authentication } from "../auth/authentication.ts";
import { createAuthentication } from "../auth/authentication.ts";
import type { HostKeyPolicy } from "../auth/host-key.ts";
import { loadHostKeyPolicy } from "../auth/host-key.ts";
import { deferred, toTimerDelay } from "../concurrency.ts";
import type { EffectiveLogin } from "../config/effective-login.ts";
import { HostError, printableExcerpt } from "../host-error.ts";
import { probeHostCertificate } from "./certificate-probe.ts";
import { type NegotiatedAlgorithms, offeredAlgorithms, weakAlgorithmWarnings } from "./offered-algorithms.ts";
import { captureGreeting, captureServerMessages, ignoreAnnouncedKeys } from "./server-messages.ts";
import { type MonitoredSocket, type Ssh2Connection, wrapClient } from "./ssh2-connection.ts";
import type { Ssh2Error } from "./ssh2-errors.ts";
import {
  closedEarlyError,
  HandshakeDroppedError,
  type LoginProgress,
  loginTimeoutError,
  passwordExpiredError,
  translateSsh2Error,
} from "./ssh2-errors.ts";
import { type TrafficMonitor, watchTraffic } from "./traffic-monitor.ts";
import type { AuthenticatedLogin } from "./transport.ts";

/** The byte stream to a host's sshd. */
export interface ServerStream {
  readonly stream: Duplex;
  /** What the program at the other end of it reported when it ended, if it is one. */
  complaint?(): string | undefined;
}

/** Opens the stream; rejects with HostError, or with the system's error for a plain TCP connection. */
export type OpenStream = (signal: AbortSignal) => Promise<ServerStream>;

/** How one attempt is made. */
export interface LoginAttempt {
  readonly open: OpenStream;
  /** Types of host keys to ask for first, besides those that are known. */
  readonly keyTypes: readonly string[];
  /** Milliseconds for all of it. */
  readonly limit: number;
  readonly signal: AbortSignal;
  /** Gets what happens, in words. */
  readonly report?: ((text: string) => void) | undefined;
  /** Gets a sentence about a connection that may be weak. */
  readonly warn?: ((warning: string) => void) | undefined;
}

/** What has happened in an attempt so far. */
interface LoginState extends LoginProgress {
  /** Set when the host key was refused: that is then the error, whatever `ssh2` says. */
  refusedKey?: HostError;
  hostKey?: Buffer;
  opened?: ServerStream;
  traffic?: TrafficMonitor;
  /** The host's answer to the last offer, until that is looked at. */
  lastAuthFailure?: { readonly methods: readonly string[]; readonly partial: boolean };
  /** Whether the host has answered to any offer. */
  hasAuthResponse?: true;
  /** What the host says to everybody, before it knows who comes. */
  banner: string;
}

/** Characters of {@link LoginProgress.reported} that are kept. */
const maxServerTextLength = 4000;
/** Lines of what `ssh2` reports of algorithms, and characters of each. */
const [maxDebugLines, maxDebugLineLength] = [32, 2000];

/** @throws HostError when there is no point in trying again, HandshakeDroppedError when there is */
export async function logIn(login: EffectiveLogin, attempt: LoginAttempt): Promise<Ssh2Connection> {
  const { signal } = attempt;
  const [policy, authentication] = await Promise.all([loadHostKeyPolicy(login), createAuthentication(login)]);
  const algorithms = offeredAlgorithms(login, [...policy.preferred, ...attempt.keyTypes]);
  const client = new ssh2.Client();
  const outcome = deferred<void>();
  const stop = new AbortController();
  const progress: LoginState = {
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
    // The agent's own trouble ends its offer, not the login: `ssh2` goes on with the next one.
    if (error.level === "agent") return;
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
  const begin = (opened: ServerStream): void => {
    progress.opened = opened;
    if (stop.signal.aborted) return void opened.stream.destroy();
    progress.stage = "exchanging keys";
    // Called here before `ssh2` has marked it.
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

/** Opens the stream for a login, after checking the host's certificate on another stream if the policy requires that. */
async function openChecked(
  open: OpenStream,
  { checkCertificate }: HostKeyPolicy,
  algorithms: ssh2.Algorithms,
  signal: AbortSignal,
): Promise<ServerStream> {
  if (checkCertificate !== undefined) {
    const probe = await open(signal);
    const certificate = await probeHostCertificate(probe.stream, algorithms, signal).catch((error) => {
      // A failed proxy command is not retried: the login fails in the same way and reports the command's output.
      if (probe.complaint?.() === undefined) throw error;
      return undefined;
    });
    const refusal = certificate && checkCertificate(certificate);
    if (refusal !== undefined) throw refusal;
  }
  return open(signal);
}

function toAuthenticatedLogin(
  { user, port }: EffectiveLogin,
  key: Buffer | undefined,
  hostKey: Buffer,
): AuthenticatedLogin {
  const text = (wire: Buffer): string => `${keyType(wire)} ${wire.toString("base64")}`;
  return { user, port, key: key === undefined ? null : text(key), hostKey: text(hostKey) };
}

/** @param negotiated gets the result of the first key exchange */
function trackHandshake(
  client: ssh2.Client,
  progress: LoginState,
  negotiated: (outcome: NegotiatedAlgorithms) => void,
): void {
  client.on("handshake", () => {
    progress.stage = "logging in";
  });
  client.once("handshake", negotiated);
}

/** Keeps what the host says. */
function collectServerMessages(
  client: ssh2.Client,
  { stream }: ServerStream,
  progress: LoginState,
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

/** The error that is known from elsewhere, and says more than what `ssh2` reports. */
const findRootCause = (login: EffectiveLogin, { refusedKey, opened }: LoginState): HostError | undefined =>
  refusedKey ?? proxyCommandError(login, opened);

const connectConfig = (
  login: EffectiveLogin,
  policy: HostKeyPolicy,
  { report }: LoginAttempt,
  progress: LoginState,
): ssh2.ConnectConfig => ({
  username: login.user,
  readyTimeout: 0,
  keepaliveInterval: toTimerDelay(login.keepalive),
  keepaliveCountMax: login.keepaliveCount,
  // For what it reports of the host's algorithms.
  debug(text) {
    if (text.startsWith("Handshake: (remote)") && progress.algorithms.length < maxDebugLines)
      progress.algorithms.push(text.slice(0, maxDebugLineLength));
  },
  hostVerifier: createHostVerifier(policy, report, progress),
});

/** A plain connection over the network. */
export function openTcp(login: EffectiveLogin, signal: AbortSignal): Promise<ServerStream> {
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

/** The error of a command that ended says more than that of the connection lost with it. */
function proxyCommandError(login: EffectiveLogin, opened: ServerStream | undefined): HostError | undefined {
  const complaint = opened?.complaint?.();
  if (complaint === undefined) return undefined;
  return new HostError("unreachable", login.host, `The proxy command for ${login.host} failed: ${complaint}`);
}

/** @param progress gets the key, or the reason before its refusal ends the connection */
function createHostVerifier(policy: HostKeyPolicy, report: LoginAttempt["report"], progress: LoginState) {
  return (key: Buffer): boolean => {
    const refusal = policy.verify(key);
    report?.(`host key ${fingerprint(key)} (${keyType(key)}) ${refusal ? "refused" : "accepted"}`);
    if (refusal) progress.refusedKey = refusal;
    else progress.hostKey = key;
    return refusal === undefined;
  };
}

function createAuthHandler(
  authentication: Authentication,
  policy: HostKeyPolicy,
  progress: LoginState,
  report: LoginAttempt["report"],
  failed: (error: unknown) => void,
): AuthHandlerMiddleware {
  // Of an agent's key `ssh2` does not report that it was good for a part.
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
      // `false` ends the attempts; the package's types leave it out.
      .then((method) => offer(method ?? (false as unknown as AnyAuthMethod)))
      .catch(failed);
  };
}
