/**
 * @module Errors for the messages of the system's `ssh` when it ends without a connection.
 */

import { HostError, type HostErrorCode } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import { jumpHostFailurePrefix } from "./openssh-command.ts";

/** What kept a connection from being made, where another attempt may make it. */
export function classifyTransientFailure(stderr: string): "dropped" | "refused" | undefined {
  const jumpHost = findFailedJumpHost(stderr);
  // What comes after is reported of a connection that ended with that of the jump host.
  const cause = jumpHost === undefined ? stderr : jumpHostOutput(jumpHost, stderr);
  if (isRefused(cause)) return "refused";
  return isDroppedEarly(cause) ? "dropped" : undefined;
}

/** Whether a busy sshd may have dropped the connection before anything was reported. */
function isDroppedEarly(stderr: string): boolean {
  return /kex_exchange_identification|Connection reset by .* port|: Connection reset by peer/.test(stderr);
}

/** Whether there was no connection at all, for a reason that may pass. */
function isRefused(stderr: string): boolean {
  return /Connection refused|No route to host|Network is unreachable|Temporary failure in name resolution|open failed: connect failed/.test(
    stderr,
  );
}

/** @param stderr the last of its standard error */
export function opensshError(login: Login, stderr: string): HostError {
  const jumpHost = findFailedJumpHost(stderr);
  if (jumpHost !== undefined) return jumpHostError(login, jumpHost, stderr);
  const lines = stderr
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !/^[@*]+/.test(line));
  const last = lines.at(-1) ?? "ssh printed no error message";
  const kind = classifyFailure(login, stderr);
  return new HostError(
    kind.code,
    login.host,
    `${kind.message(login)}: ${last}`,
    kind.detail ? lines.slice(-12).join("\n") : "",
  );
}

/** The first jump host whose `ssh` failed: those that came through it failed with it. */
const findFailedJumpHost = (stderr: string): string | undefined =>
  stderr
    .split("\n")
    .find((line) => line.startsWith(jumpHostFailurePrefix))
    ?.slice(jumpHostFailurePrefix.length)
    .trim();

/** What was reported before the jump host gave up is about the jump host. */
const jumpHostOutput = (jumpHost: string, stderr: string): string =>
  stderr.split(`${jumpHostFailurePrefix}${jumpHost}`)[0]!;

function jumpHostError(login: Login, jumpHost: string, stderr: string): HostError {
  const { host: _host, hostKey: _hostKey, ...rest } = login;
  const error = opensshError({ ...rest, host: jumpHost }, jumpHostOutput(jumpHost, stderr));
  return new HostError(
    error.code,
    login.host,
    `Cannot reach ${login.host} through its jump host: ${error.message}`,
    error.advice,
  );
}

/** The error where `ssh` takes a new host key and cannot record it: the next run would take any. */
export function checkKeyRecorded(login: Login, stderr: string): HostError | undefined {
  const file = /^Failed to add the host to the list of known hosts \((.*)\)\./m.exec(stderr)?.[1];
  if (file === undefined) return undefined;
  const message = `The host key of ${login.host} cannot be recorded in ${file}`;
  return new HostError("login_settings", login.host, message, "Make sure that the file is writable.");
}

interface FailureKind {
  readonly code: HostErrorCode;
  readonly message: (login: Login) => string;
  /** Whether all that it reported is worth showing. */
  readonly detail?: true;
}

function classifyFailure(login: Login, stderr: string): FailureKind {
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
  // What ssh calls the other end of a command's streams.
  if (/UNKNOWN port 65535/.test(stderr)) {
    return {
      code: "unreachable",
      message: ({ host }) => `The proxy command for ${host} failed to connect`,
      detail: true,
    };
  }
  // What was closed before anything was reported has another line before it.
  if (/Connection closed by .* port/.test(stderr) && !isDroppedEarly(stderr)) {
    return {
      code: "unreachable",
      message: ({ host }) => `${host} closed the connection during authentication`,
      detail: true,
    };
  }
  return { code: "unreachable", message: ({ host }) => `Failed to connect to ${host}` };
}
