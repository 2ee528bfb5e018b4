/**
 * @module Defines the transport interfaces. A transport opens connections, a connection opens channels, and a channel
 * runs one command line with stdin, stdout and stderr.
 * The code that runs shells and commands or uploads files depends only on these interfaces. `transport-contract.ts`
 * tests the behaviour that every implementation must provide.
 */
import type { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";

/** A warning about a host's SSH settings. It does not prevent the connection attempt. */
export interface LoginSettingsWarning {
  /** The topic of the warning: an ignored `ssh_config` directive, or weak algorithms. */
  readonly about: "ssh_config" | "algorithms";
  readonly text: string;
}

/** A way to connect to hosts: the `ssh2` package, the system's `ssh`, a command, or local processes. */
export interface Transport {
  /**
   * Connects to a host and authenticates within `connectTimeout`.
   * @param signal aborts the attempt, which then rejects with code `closed`
   * @throws HostError with a code such as `unreachable`, `login_refused`, `login_settings`, `host_key_changed` or
   *   `host_key_unknown`
   */
  connect(login: SshLoginSettings, signal: AbortSignal): Promise<Connection>;
}

/**
 * The user, port and keys that a connection actually used after `ssh_config` was applied. Keys have the form
 * `TYPE BASE64`.
 */
export interface AuthenticatedSshIdentity {
  readonly user: string;
  readonly port: number;
  /**
   * The user's public key that the host accepted (the last one, if several were required). It is null for other
   * authentication methods, and undefined if the transport cannot determine it.
   */
  readonly key?: string | null;
  readonly hostKey?: string;
}

/** An authenticated connection to a host. */
export interface Connection {
  /** The user, port and keys that were used to log in. Only the SSH transports set it. */
  readonly authenticated?: AuthenticatedSshIdentity;
  /** The name or UID of the user that commands run as, for a transport without SSH. */
  readonly user?: string;
  /**
   * Runs `command` with the login shell on a new channel.
   * @param terminal whether to allocate a raw terminal without echo. All output then arrives on `stdout`, and
   *   {@link Channel.end} has no effect on the command.
   * @throws ChannelRefusedError if the host allows no further channel
   * @throws HostError with code `lost` if the connection was lost, or `closed` after {@link end}
   */
  open(command: string, events: ChannelEvents, terminal?: boolean): Promise<Channel>;
  /**
   * Resolves when the connection has ended. The value is the error if the connection was lost, or undefined if
   * {@link end} closed it.
   */
  readonly ended: Promise<HostError | undefined>;
  /** Closes the connection. It resolves within about a second, even if the host does not respond. */
  end(): Promise<void>;
}

/**
 * The callbacks for a channel's output and exit. They are never called before {@link Connection.open} has resolved, or
 * after `closed`.
 */
export interface ChannelEvents {
  stdout(chunk: Buffer): void;
  stderr(chunk: Buffer): void;
  /** Called with the command's exit status, or 128 + N for signal N. More output may follow. */
  exit(status: number): void;
  /**
   * Called when the host has closed the channel after all output, or when the connection has ended and output may be
   * missing.
   * @param lost the error, with code `lost` or `closed`, if the connection has ended; otherwise undefined
   */
  closed(lost: HostError | undefined): void;
}

export interface Channel {
  /** Queues bytes for the command's standard input. */
  write(data: Buffer): void;
  /**
   * Resolves when the write buffer has room or the channel is no longer writable. A channel without this method accepts
   * any amount of data immediately.
   */
  drained?(): Promise<void>;
  /** Stops or continues reading the command's output. The command blocks once the buffers in between are full. */
  setPaused?(isPaused: boolean): void;
  /** Closes the command's standard input after the queued data has been written. */
  end(): void;
  /** Closes the channel immediately, without reporting the `closed` event. */
  close(): void;
}

/**
 * The error for a host that refuses to open another channel on a connection, usually because of sshd's `MaxSessions`
 * limit.
 */
export class ChannelRefusedError extends Error {
  override readonly name = "ChannelRefusedError";
}
