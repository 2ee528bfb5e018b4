/** @module Defines the log events for SSH connections and remote commands, which `-log` and `-v` record. */
import type { SshLoginSettings } from "../login/login.ts";

/** A log event about a host or one of its jump hosts. Events never contain secrets. */
export type HostLogEvent = { readonly host: string } & (
  | {
      readonly kind: "connecting";
      readonly address: string;
      readonly port: number;
      readonly user: string;
      /** The become user and method, such as `root with sudo`. */
      readonly becomes?: string;
    }
  | { readonly kind: "connected"; readonly milliseconds: number }
  | { readonly kind: "not_connected"; readonly milliseconds: number; readonly error: string }
  /** The connection has ended. `error` is not set if Conn3x closed it on purpose. */
  | { readonly kind: "disconnected"; readonly error?: string }
  /** A progress message during SSH authentication, such as a host key check, an offered credential or a retry. */
  | { readonly kind: "login"; readonly text: string }
  | {
      readonly kind: "channel";
      readonly command: string;
      readonly milliseconds: number;
      readonly error?: string;
    }
  | ({ readonly kind: "asked" } & HostRequestLogEvent)
  | ({ readonly kind: "answered" } & HostResponseLogEvent)
);

/** The log entry for a query or change that was sent to a host. */
export interface HostRequestLogEvent {
  /** The sequence number of the request within its session. */
  readonly id: number;
  readonly request: HostRequestKind;
  /** A short description of the request for the log. */
  readonly purpose?: string;
  readonly text: string;
}

/** The log entry for the outcome of the request with the same `id`. */
export interface HostResponseLogEvent {
  readonly id: number;
  readonly request: HostRequestKind;
  readonly milliseconds: number;
  /** The exit status of the command. */
  readonly status?: number;
  readonly stdout?: string;
  readonly stderr?: string;
  /** The error message, if the request failed without a result. */
  readonly error?: string;
}

/**
 * The type of a logged request: `facts` for a request to the host's persistent shell, `script` for a built-in script on
 * its own SSH channel, `command` for a user-supplied command, and `file` for an upload.
 */
export type HostRequestKind = "facts" | "script" | "command" | "file";

/** Returns the name under which a host appears in the log. */
export const hostLogName = ({ logName, host }: Pick<SshLoginSettings, "host" | "logName">): string =>
  logName ?? host;

export type HostEventReporter = (event: HostLogEvent) => void;

/** The options for tracing the communication with hosts. */
export interface HostTracingOptions {
  readonly report: HostEventReporter;
  /** Returns the name to log for the host with these connection settings, or undefined if the host is unknown. */
  readonly nameOf?: (login: SshLoginSettings) => string | undefined;
  /**
   * Whether to leave user-supplied commands and their output out of the log, because they may contain secrets that
   * cannot be masked.
   */
  readonly hidesCommands?: boolean;
}

/** Returns a copy of an event with `change` applied to every string field except `kind`, `request` and `host`. */
export function mapEventStrings(event: HostLogEvent, change: (text: string) => string): HostLogEvent {
  const entries = Object.entries(event).map(([name, value]) =>
    typeof value === "string" && !["kind", "request", "host"].includes(name)
      ? [name, change(value)]
      : [name, value],
  );
  return Object.fromEntries(entries) as HostLogEvent;
}
