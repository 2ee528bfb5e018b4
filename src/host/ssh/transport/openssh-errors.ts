/**
 * @module Errors for the messages of the system's `ssh` when it ends without a connection.
 */

import { HostError, type HostErrorCode } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import { jumpHostFailed } from "./openssh-command.ts";

/** What kept a connection from being made, where another attempt may make it. */
export function passingFailure(reported: string): "dropped" | "refused" | undefined {
  const jumpHost = jumpHostIn(reported);
  // What comes after is reported of a connection that ended with that of the jump host.
  const cause = jumpHost === undefined ? reported : before(jumpHost, reported);
  if (isRefused(cause)) return "refused";
  return isDroppedEarly(cause) ? "dropped" : undefined;
}

/** Whether a busy sshd may have dropped the connection before anything was reported. */
function isDroppedEarly(reported: string): boolean {
  return /kex_exchange_identification|Connection reset by .* port|: Connection reset by peer/.test(reported);
}

/** Whether there was no connection at all, for a reason that may pass. */
function isRefused(reported: string): boolean {
  return /Connection refused|No route to host|Network is unreachable|Temporary failure in name resolution|open failed: connect failed/.test(
    reported,
  );
}

/** @param reported the last of its standard error */
export function explainOpenssh(login: Login, reported: string): HostError {
  const jumpHost = jumpHostIn(reported);
  if (jumpHost !== undefined) return explainJumpHost(login, jumpHost, reported);
  const lines = reported
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !/^[@*]+/.test(line));
  const last = lines.at(-1) ?? "ssh printed no error message";
  const kind = kindOf(login, reported);
  return new HostError(
    kind.code,
    login.host,
    `${kind.what(login)}: ${last}`,
    kind.detail ? lines.slice(-12).join("\n") : "",
  );
}

/** The first jump host whose `ssh` failed: those that came through it failed with it. */
const jumpHostIn = (reported: string): string | undefined =>
  reported
    .split("\n")
    .find((line) => line.startsWith(jumpHostFailed))
    ?.slice(jumpHostFailed.length)
    .trim();

/** What was reported before the jump host gave up is about the jump host. */
const before = (jumpHost: string, reported: string): string =>
  reported.split(`${jumpHostFailed}${jumpHost}`)[0]!;

function explainJumpHost(login: Login, jumpHost: string, reported: string): HostError {
  const { host: _host, hostKey: _hostKey, ...rest } = login;
  const error = explainOpenssh({ ...rest, host: jumpHost }, before(jumpHost, reported));
  return new HostError(
    error.code,
    login.host,
    `Cannot reach ${login.host} through its jump host: ${error.message}`,
    error.advice,
  );
}

/** The error where `ssh` takes a new host key and cannot record it: the next run would take any. */
export function keyNotRecorded(login: Login, reported: string): HostError | undefined {
  const file = /^Failed to add the host to the list of known hosts \((.*)\)\./m.exec(reported)?.[1];
  if (file === undefined) return undefined;
  const message = `The host key of ${login.host} cannot be recorded in ${file}`;
  return new HostError("login_settings", login.host, message, "Make sure that the file is writable.");
}

interface Kind {
  readonly code: HostErrorCode;
  readonly what: (login: Login) => string;
  /** Whether all that it reported is worth showing. */
  readonly detail?: true;
}

function kindOf(login: Login, reported: string): Kind {
  const isPinned =
    login.hostKey !== undefined && /host key is known|Host key verification failed/.test(reported);
  if (isPinned || /HOST IDENTIFICATION HAS CHANGED|revoked/i.test(reported)) {
    return {
      code: "host_key_changed",
      what: ({ host }) => `The host key of ${host} does not match the expected key`,
      detail: true,
    };
  }
  if (/Host key verification failed|No .* host key is known/.test(reported)) {
    return {
      code: "host_key_unknown",
      what: ({ host }) => `The host key of ${host} is unknown`,
      detail: true,
    };
  }
  if (/Permission denied|Too many authentication failures/.test(reported)) {
    return { code: "login_refused", what: ({ host }) => `${host} refused the login`, detail: true };
  }
  if (/Bad configuration option|bad configuration options|Could not create directory/.test(reported)) {
    return { code: "login_settings", what: ({ host }) => `ssh rejected the settings for ${host}` };
  }
  // What ssh calls the other end of a command's streams.
  if (/UNKNOWN port 65535/.test(reported)) {
    return {
      code: "unreachable",
      what: ({ host }) => `The proxy command for ${host} failed to connect`,
      detail: true,
    };
  }
  // What was closed before anything was reported has another line before it.
  if (/Connection closed by .* port/.test(reported) && !isDroppedEarly(reported)) {
    return {
      code: "unreachable",
      what: ({ host }) => `${host} closed the connection during authentication`,
      detail: true,
    };
  }
  return { code: "unreachable", what: ({ host }) => `Failed to connect to ${host}` };
}
