/**
 * @module Why an attempt to connect and log in with `ssh2` failed, in words for people.
 */
import type { Authentication } from "../auth/authentication.ts";
import type { EffectiveLogin } from "../config/effective-login.ts";
import { HostError, printableExcerpt } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import { algorithmMismatchError } from "./offered-algorithms.ts";

/** A handshake that ended before the keys were exchanged: nothing was reported yet, so it is safe to try again. */
export class HandshakeDroppedError extends Error {
  override readonly name = "DroppedEarly";
}

/** How far the attempt has come; the words complete "no answer while …". */
export type LoginStage = "connecting" | "exchanging keys" | "logging in";

/** What has happened in an attempt so far. */
export interface LoginProgress {
  stage: LoginStage;
  /** What the host reported besides its answers: lines before SSH, banners, texts of PAM, its last words. */
  reported: string;
  /** What `ssh2` reported of both sides' algorithms. */
  readonly algorithms: string[];
  /** Whether the host wants another password before it lets anybody in. */
  wantsNewPassword: boolean;
}

export function loginTimeoutError(login: Login, { stage, reported }: LoginProgress): HostError {
  const summary =
    stage === "connecting"
      ? `Failed to connect to ${login.address} port ${login.port}`
      : `${login.address} port ${login.port} accepted the connection but did not finish ${stage === "logging in" ? "authentication" : "the key exchange"}`;
  return new HostError(
    "unreachable",
    login.host,
    withServerMessage(`${summary} within ${login.connectTimeout} s`, reported),
    "Increase connect_timeout to wait longer.",
  );
}

/** The connection was closed without an error: an expired account is reported before that (RFC 4252, 5.4). */
export function closedEarlyError(
  login: Login,
  progress: LoginProgress,
  authentication: Authentication,
): Error {
  if (progress.stage !== "logging in")
    return new HandshakeDroppedError(withServerMessage("connection closed", progress.reported));
  if (progress.wantsNewPassword) return passwordExpiredError(login, progress.reported);
  const message = `${login.host} closed the connection during authentication`;
  const { advice } = authentication.refusalError();
  return new HostError("unreachable", login.host, withServerMessage(message, progress.reported), advice);
}

export function translateSsh2Error(
  login: EffectiveLogin,
  progress: LoginProgress,
  error: Ssh2Error,
  authentication: Authentication,
): Error {
  const { stage, reported, algorithms } = progress;
  if (error.code === "ECONNRESET" && stage !== "logging in")
    return new HandshakeDroppedError(withServerMessage(describeSsh2Error(error), reported));
  if (stage === "connecting") return connectionError(login, error);
  if (stage === "exchanging keys") {
    const dropped = error.level === "client-socket" || error.message === "Connection lost before handshake";
    if (dropped) return new HandshakeDroppedError(withServerMessage(describeSsh2Error(error), reported));
    return algorithmMismatchError(login, error, algorithms) ?? handshakeError(login, error, reported);
  }
  if (progress.wantsNewPassword) return passwordExpiredError(login, reported);
  // A disconnect message of the host carries a number: "Too many authentication failures".
  if (error.level === "client-authentication" || typeof error.code === "number")
    return authentication.refusalError(
      (error.level === "client-authentication" ? printableExcerpt(reported) : describeSsh2Error(error)) ||
        undefined,
    );
  const message = `${login.host} closed the connection during authentication: ${describeSsh2Error(error)}`;
  return new HostError("unreachable", login.host, withServerMessage(message, reported), "", false, {
    cause: error,
  });
}

export function passwordExpiredError({ host, user }: Login, reported: string): HostError {
  return new HostError(
    "login_refused",
    host,
    withServerMessage(`The password of ${user} on ${host} has expired`, reported),
    `To set a new password, log in manually with ssh, or run "passwd ${user}" as root on the host.`,
  );
}

function handshakeError(login: Login, error: Ssh2Error, reported: string): HostError {
  const message = `The SSH handshake with ${login.address} port ${login.port} failed: ${describeSsh2Error(error)}`;
  return new HostError("unreachable", login.host, withServerMessage(message, reported), "", false, {
    cause: error,
  });
}

function withServerMessage(message: string, reported: string): string {
  const words = printableExcerpt(reported);
  return words === "" ? message : `${message}. Server message: ${words}`;
}

/** The usual errors of a socket in words. */
function connectionError(login: Login, error: Ssh2Error): HostError {
  const where = `${login.address} port ${login.port}`;
  const known: Record<string, string> = {
    ECONNREFUSED: `${where} refused the connection`,
    ENOTFOUND: `The host name ${login.address} cannot be resolved`,
    EAI_AGAIN: `The host name ${login.address} cannot be resolved because of a temporary DNS failure`,
    EHOSTUNREACH: `There is no route to ${where}`,
    ENETUNREACH: `There is no route to ${where}`,
    ETIMEDOUT: `Failed to connect to ${where}: timed out`,
  };
  const message = known[String(error.code)] ?? `Failed to connect to ${where}: ${describeSsh2Error(error)}`;
  return new HostError("unreachable", login.host, message, "", false, { cause: error });
}

/** What `ssh2` adds to its errors. */
export interface Ssh2Error extends Error {
  /** Where it comes from: `client-socket`, `protocol`, `handshake`. None for an error that it did not make itself. */
  readonly level?: string;
  /** The reason that the host gave for ending the connection (RFC 4253, 11.1), or the system's name of an error. */
  readonly code?: string | number;
}

/**
 * The words of `ssh2`, of the system or of the host. What was thrown while a packet of the host was read has words for
 * nobody: the packet was none of the protocol's.
 */
export function describeSsh2Error(error: Ssh2Error): string {
  const isKnown = error.level !== undefined || error.code !== undefined;
  return isKnown ? printableExcerpt(error.message) : "it violated the SSH protocol";
}
