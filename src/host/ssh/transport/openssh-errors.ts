/** @module Translates the error output of a failed `ssh` connection attempt into a HostError. */

import { isResourceExhaustion, systemErrorAdvice, systemReason } from "../../../diagnostics/system-error.ts";
import { isProgramMissing } from "../../../platform/process/start.ts";
import {
  droppedConnectionAdvice,
  HostError,
  type HostErrorCode,
  jumpHostAdvice,
  LoginAbortedError,
} from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { jumpHostFailurePrefix } from "./openssh-command.ts";

/**
 * Classifies a failed connection as `refused` or `dropped` from the error output of `ssh`. Returns undefined if a retry
 * would not help.
 */
export function classifyTransientFailure(stderr: string): "dropped" | "refused" | undefined {
  const jumpHost = findFailedJumpHost(stderr);
  // Any output after a jump host's failure only describes the consequences of that failure.
  const cause = jumpHost === undefined ? stderr : jumpHostOutput(jumpHost, stderr);
  if (isRefused(cause)) return "refused";
  return isDroppedEarly(cause) ? "dropped" : undefined;
}

/** Checks whether the connection was dropped before the key exchange, as an overloaded sshd does. */
function isDroppedEarly(stderr: string): boolean {
  return /kex_exchange_identification|Connection reset by .* port|: Connection reset by peer/.test(stderr);
}

/** Checks whether the TCP connection failed for a reason that may be temporary. */
function isRefused(stderr: string): boolean {
  return /Connection refused|No route to host|Network is unreachable|Temporary failure in name resolution|open failed: connect failed/.test(
    stderr,
  );
}

/** Returns the lines that `ssh` wrote to stderr, without its framed warnings and its reports of progress. */
export const listMessages = (stderr: string): string[] =>
  stderr
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => !/^(?:$|[@*]|Authenticated to |Transferred: |Bytes per second: )/.test(line));

/** Builds the error for a failed connection attempt from the last lines that `ssh` wrote to stderr. */
export function opensshError(login: SshLoginSettings, stderr: string): HostError {
  const jumpHost = findFailedJumpHost(stderr);
  if (jumpHost !== undefined) return jumpHostError(login, jumpHost, stderr);
  const lines = listMessages(stderr);
  const last = lines.at(-1) ?? "ssh printed no error message";
  const kind = classifyFailure(login, stderr);
  if (stderr.includes("Too many authentication failures"))
    lines.push("To offer only the configured key, set identities_only = true.");
  const advice = [
    ...(kind.detail ? lines.slice(-12) : []),
    ...(isDroppedEarly(stderr) && login.proxyCommand === undefined ? [droppedConnectionAdvice] : []),
  ];
  return new (kind.type ?? HostError)(
    kind.code,
    login.host,
    `${kind.message(login)}: ${last}`,
    advice.join("\n"),
  );
}

/** Returns the first jump host whose `ssh` failed. Failures of later hops are a consequence of that one. */
const findFailedJumpHost = (stderr: string): string | undefined =>
  stderr
    .split("\n")
    .find((line) => line.startsWith(jumpHostFailurePrefix))
    ?.slice(jumpHostFailurePrefix.length)
    .trim();

/**
 * Returns the error output of a failed jump host's `ssh`, which is everything before the line that reports the failure.
 */
const jumpHostOutput = (jumpHost: string, stderr: string): string =>
  stderr.split(`${jumpHostFailurePrefix}${jumpHost}`)[0]!;

function jumpHostError(login: SshLoginSettings, jumpHost: string, stderr: string): HostError {
  const { host: _host, hostKey: _hostKey, ...rest } = login;
  const error = opensshError({ ...rest, host: jumpHost }, jumpHostOutput(jumpHost, stderr));
  return new HostError(
    error.code,
    login.host,
    `Cannot reach ${login.host} through its jump host: ${error.message}`,
    jumpHostAdvice(error, login.hostKeyAdvice),
  );
}

/**
 * Returns an error if `ssh` accepted a new host key but could not save it to known_hosts. Without a saved key, the next
 * run would accept any key.
 */
export function checkKeyRecorded(login: SshLoginSettings, stderr: string): HostError | undefined {
  const file = /^Failed to add the host to the list of known hosts \((.*)\)\./m.exec(stderr)?.[1];
  if (file === undefined) return undefined;
  const message = `The host key of ${login.host} cannot be recorded in ${file}`;
  return new HostError("login_settings", login.host, message, "Make sure that the file is writable.");
}

interface OpensshFailureKind {
  readonly code: HostErrorCode;
  readonly type?: typeof HostError;
  readonly message: (login: SshLoginSettings) => string;
  /** Whether to append the last lines of the `ssh` output to the error message. */
  readonly detail?: true;
}

function classifyFailure(login: SshLoginSettings, stderr: string): OpensshFailureKind {
  const isPinned =
    login.hostKey !== undefined && /host key is known|Host key verification failed/.test(stderr);
  if (isPinned || /HOST IDENTIFICATION HAS CHANGED|revoked/i.test(stderr)) {
    return {
      code: "host_key_changed",
      message: ({ host }) => `The host key of ${host} does not match the expected key`,
      detail: true,
    };
  }
  if (/Host key verification failed|No .* host key is known/.test(stderr)) {
    return {
      code: "host_key_unknown",
      message: ({ host }) => `The host key of ${host} is unknown`,
      detail: true,
    };
  }
  if (/Permission denied|Too many authentication failures/.test(stderr)) {
    return { code: "login_refused", message: ({ host }) => `${host} refused the login`, detail: true };
  }
  if (/Bad configuration option|bad configuration options|Could not create directory/.test(stderr)) {
    return { code: "login_settings", message: ({ host }) => `ssh rejected the settings for ${host}` };
  }
  // `ssh` prints "UNKNOWN port 65535" instead of the server's address when it connects through a proxy command.
  if (/UNKNOWN port 65535/.test(stderr)) {
    return {
      code: "unreachable",
      message: ({ host }) => `The proxy command for ${host} failed to connect`,
      detail: true,
    };
  }
  // `ssh` also prints "Connection closed by" if the connection drops before the key exchange, which is not an
  // authentication failure.
  if (/Connection closed by .* port/.test(stderr) && !isDroppedEarly(stderr)) {
    return {
      code: "unreachable",
      type: LoginAbortedError,
      message: ({ host }) => `${host} closed the connection during authentication`,
      detail: true,
    };
  }
  return { code: "unreachable", message: ({ host }) => `Failed to connect to ${host}` };
}

/** @param advice the next step, unless the controller has run out of resources */
export function sshStartError(login: SshLoginSettings, error: Error, advice: string): HostError {
  const message = `The ssh program cannot be started: ${isProgramMissing("ssh", error) ? "it was not found in PATH" : systemReason(error)}`;
  return new HostError(
    "login_settings",
    login.host,
    message,
    isResourceExhaustion(error) ? systemErrorAdvice(error) : advice,
    false,
    { cause: error },
  );
}
