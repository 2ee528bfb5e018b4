/** @module Defines the events that describe the communication with hosts, for `-log` and `-v`. */
import type { Login } from "../login/login.ts";

/** An event on a host or on one of its jump hosts. It contains no secrets. */
export type HostEvent = { readonly host: string } & (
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
  /** The connection has ended. `error` is absent if the controller closed it. */
  | { readonly kind: "disconnected"; readonly error?: string }
  /** A progress message from a login, such as a host key check, an offered credential or a retry. */
  | { readonly kind: "login"; readonly text: string }
  | {
      readonly kind: "channel";
      readonly command: string;
      readonly milliseconds: number;
      readonly error?: string;
    }
  | ({ readonly kind: "asked" } & RequestEvent)
  | ({ readonly kind: "answered" } & ResponseEvent)
);

/** The log entry for a query or change that was sent to a host. */
export interface RequestEvent {
  /** The sequence number of the request within its session. */
  readonly id: number;
  readonly request: HostRequestKind;
  /** A short description of the request for the log. */
  readonly purpose?: string;
  readonly text: string;
}

/** The log entry for the outcome of the request with the same `id`. */
export interface ResponseEvent {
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
 * The type of a request: `facts` for the fact shell, `script` for a built-in script on a separate channel, `command`
 * for a user's command, and `file` for an upload.
 */
export type HostRequestKind = "facts" | "script" | "command" | "file";

/** Returns the name of a login's host in events. */
export const hostLogName = ({ logName, host }: Pick<Login, "host" | "logName">): string => logName ?? host;

export type HostEventReporter = (event: HostEvent) => void;

/** The options for tracing the communication with hosts. */
export interface HostTracingOptions {
  readonly report: HostEventReporter;
  /** Returns the log name of a login's host, or undefined if it is unknown. */
  readonly nameOf?: (login: Login) => string | undefined;
  /** Whether user-supplied commands and their output are omitted, because they may contain unidentified secrets. */
  readonly hidesCommands?: boolean;
}

/** Returns a copy of an event with `change` applied to every string field except `kind`, `request` and `host`. */
export function mapEventStrings(event: HostEvent, change: (text: string) => string): HostEvent {
  const entries = Object.entries(event).map(([name, value]) =>
    typeof value === "string" && !["kind", "request", "host"].includes(name)
      ? [name, change(value)]
      : [name, value],
  );
  return Object.fromEntries(entries) as HostEvent;
}
