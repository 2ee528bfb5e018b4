/** @module Translates failures of an `ssh2` login attempt into errors for the user. */
import type { AuthenticationState } from "../auth/authentication.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { HostError, LoginAbortedError, printableExcerpt } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { algorithmMismatchError } from "./offered-algorithms.ts";

/**
 * The error for a connection that closed before the key exchange finished. No credentials were sent yet, so a retry is
 * safe.
 */
export class HandshakeDroppedError extends Error {
  override readonly name = "HandshakeDroppedError";
}

/** The stage that a login attempt has reached. */
export type LoginStage = "connecting" | "exchanging keys" | "logging in";

/** The information about a login attempt that is needed to explain a failure. */
export interface LoginProgress {
  stage: LoginStage;
  /**
   * The human-readable text from the host: lines before the version line, banners, PAM messages and the disconnect
   * reason.
   */
  reported: string;
  /** The debug lines of `ssh2` that list the host's algorithms. */
  readonly algorithms: string[];
  /** Whether the host requires a password change before it allows the login. */
  wantsNewPassword: boolean;
}

export function loginTimeoutError(login: SshLoginSettings, { stage, reported }: LoginProgress): HostError {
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

/**
 * Builds the error for a host that closed the connection before authentication finished. The error includes any earlier
 * messages from the server, which may give a reason such as an expired account (RFC 4252, 5.4).
 */
export function closedEarlyError(
  login: SshLoginSettings,
  progress: LoginProgress,
  authentication: AuthenticationState,
): Error {
  if (progress.stage !== "logging in")
    return new HandshakeDroppedError(withServerMessage("connection closed", progress.reported));
  if (progress.wantsNewPassword) return passwordExpiredError(login, progress.reported);
  const message = `${login.host} closed the connection during authentication`;
  const { advice } = authentication.refusalError();
  return new LoginAbortedError(
    "unreachable",
    login.host,
    withServerMessage(message, progress.reported),
    advice,
  );
}

export function translateSsh2Error(
  login: EffectiveLoginSettings,
  progress: LoginProgress,
  error: Ssh2Error,
  authentication: AuthenticationState,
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
  // A numeric code indicates a disconnect message from the host, such as "Too many authentication failures".
  if (error.level === "client-authentication" || typeof error.code === "number")
    return authentication.refusalError(
      (error.level === "client-authentication" ? printableExcerpt(reported) : describeSsh2Error(error)) ||
        undefined,
    );
  const message = `${login.host} closed the connection during authentication: ${describeSsh2Error(error)}`;
  return new LoginAbortedError("unreachable", login.host, withServerMessage(message, reported), "", false, {
    cause: error,
  });
}

export function passwordExpiredError({ host, user }: SshLoginSettings, reported: string): HostError {
  return new HostError(
    "login_refused",
    host,
    withServerMessage(`The password of ${user} on ${host} has expired`, reported),
    `To set a new password, log in manually with ssh, or run "passwd ${user}" as root on the host.`,
  );
}

function handshakeError(login: SshLoginSettings, error: Ssh2Error, reported: string): HostError {
  const message = `The SSH handshake with ${login.address} port ${login.port} failed: ${describeSsh2Error(error)}`;
  return new HostError("unreachable", login.host, withServerMessage(message, reported), "", false, {
    cause: error,
  });
}

function withServerMessage(message: string, reported: string): string {
  const words = printableExcerpt(reported);
  return words === "" ? message : `${message}. Server message: ${words}`;
}

/** Returns the error for a failed TCP connection, with a readable message for common error codes. */
function connectionError(login: SshLoginSettings, error: Ssh2Error): HostError {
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

/** An error with the fields that `ssh2` adds. */
export interface Ssh2Error extends Error {
  /**
   * The layer that raised the error, such as `client-socket`, `protocol` or `handshake`. It is absent if `ssh2` did not
   * create the error.
   */
  readonly level?: string;
  /** The host's disconnect reason code (RFC 4253, 11.1), or a system error code. */
  readonly code?: string | number;
}

/** Checks whether `ssh2` failed to sign with a private key, for example because the key is damaged. */
export const isSigningError = ({ level, message }: Ssh2Error): boolean =>
  level === "client-authentication" && message.startsWith("Error signing data with key");

/**
 * Describes an error from `ssh2`, the operating system or the host. An error without a `level` or `code` comes from
 * parsing a malformed packet, so it is described as a protocol violation.
 */
export function describeSsh2Error(error: Ssh2Error): string {
  const isKnown = error.level !== undefined || error.code !== undefined;
  return isKnown ? printableExcerpt(error.message) : "it violated the SSH protocol";
}
