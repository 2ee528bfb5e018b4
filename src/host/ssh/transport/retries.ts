/** @module Decides whether to retry a failed connection attempt, and how long to wait first. */
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";

/** The base delay before each retry. The last value applies to all further retries. */
const backoffMs = [200, 400, 800, 1600, 3200];

/** The system error codes that may indicate a temporary failure. */
const transientErrorCodes = [
  "ECONNREFUSED",
  "EHOSTUNREACH",
  "EHOSTDOWN",
  "ENETUNREACH",
  "EAI_AGAIN",
  "ETIMEDOUT",
];

/** SSH_OPEN_CONNECT_FAILED (RFC 4254, 5.1), which a jump host returns if it cannot reach the target. */
const connectFailed = 2;

/**
 * Returns the delay in milliseconds after `attempts` failed attempts. Random jitter keeps many hosts from retrying at
 * the same moment.
 */
export const retryDelay = (attempts: number): number =>
  (backoffMs[attempts - 1] ?? backoffMs.at(-1)!) * (0.75 + Math.random() / 2);

/**
 * Checks whether another connection attempt is allowed. A refused connection usually means that no server is listening,
 * so it is retried only if `retries` is set.
 * @param failure `dropped` if the connection was closed before the key exchange, `refused` if it was never established
 * @param attempts the number of attempts so far
 */
export function canRetry(
  { retries }: Pick<SshLoginSettings, "retries">,
  failure: "dropped" | "refused",
  attempts: number,
): boolean {
  return retries === undefined ? failure === "dropped" : attempts <= retries;
}

/** Checks whether the TCP connection failed for a reason that may be temporary. */
export function wasRefused(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { code, reason } = error as { code?: unknown; reason?: unknown };
  if (typeof code === "string" && transientErrorCodes.includes(code)) return true;
  return reason === connectFailed || wasRefused(error.cause);
}

/** Adds the number of attempts to an error's message if more than one was made. */
export function withAttemptCount(error: HostError, attempts: number): HostError {
  if (attempts < 2) return error;
  const { code, host, message, advice } = error;
  return new HostError(code, host, `${message} (tried ${attempts} times)`, advice, false, { cause: error });
}
