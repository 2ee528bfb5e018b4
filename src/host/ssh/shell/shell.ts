/**
 * @module Starts `/bin/sh` on an SSH channel, and handles any startup files, login shell, forced command or sudo that
 * runs first. No commands are sent until the host has printed a random READY line, which shows that the shell is
 * listening.
 */
import { randomBytes } from "node:crypto";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { Channel, ChannelEvents } from "../transport/transport.ts";
import type { OutputStreamName, ShellEvents } from "./output-marker-reader.ts";
import type { ShellEnvironmentSetup } from "./shell-command-lines.ts";
import { isPlainUser, prologue } from "./shell-command-lines.ts";
import { createShellStartup } from "./shell-startup.ts";

export interface Shell {
  /** The random prefix of the marker lines that delimit each command's output. */
  readonly token: string;
  /**
   * Resolves when the shell has executed its first line. It rejects with code `become_refused` or `no_shell` if the
   * shell did not start, or `lost` if the connection ended. Requests may be written before it settles.
   */
  readonly up: Promise<void>;
  write(data: string | Buffer): void;
  /** Resolves when the write buffer has room for more data. */
  drained(): Promise<void>;
  /** Stops or continues reading the shell's output. */
  setPaused(isPaused: boolean): void;
  /** Closes the shell's standard input. */
  end(): void;
  close(): void;
  /**
   * Returns the output of the current command so far, which is everything on stdout or stderr since the last delimiter
   * line, or only its last `maxBytes` bytes.
   */
  rest(stream: OutputStreamName, maxBytes?: number): Buffer;
  /** Keeps only the end of that output if it exceeds `maxBytes`. Returns whether anything was discarded. */
  truncate(stream: OutputStreamName, maxBytes: number): boolean;
  /** Returns the `performance.now()` time at which the host last sent data. */
  lastActivity(): number;
  /** Returns the total number of bytes received. */
  received(): number;
}

/** A channel, with the user who logged in. That user may come from `ssh_config`. */
export interface LoginChannel extends Channel {
  readonly user: string;
}

/** Opens a channel that executes a command line. */
export type ChannelOpener = (
  command: string,
  events: ChannelEvents,
  terminal?: boolean,
) => Promise<LoginChannel>;

/** The options for a new shell. */
export interface ShellSettings {
  readonly environment: ShellEnvironmentSetup;
  /** Whether the shell runs on a terminal, which merges stdout and stderr. */
  readonly terminal: boolean;
}

/**
 * Opens a shell on the host and resolves once the host has printed the READY line. The shell's setup script is sent
 * along with the first {@link Shell.write}, so the caller must write immediately.
 * @throws HostError with code `no_shell` if READY does not arrive within `connectTimeout`, or with code
 *   `become_refused` if the become password is missing or rejected. Errors from `open` are passed on.
 */
export async function openShell(
  open: ChannelOpener,
  login: SshLoginSettings,
  { environment, terminal }: ShellSettings,
  events: ShellEvents,
): Promise<Shell> {
  if (login.become && !isPlainUser(login.becomeUser)) {
    const message = `${JSON.stringify(login.becomeUser)} cannot be used as become_user`;
    throw new HostError(
      "login_settings",
      login.host,
      message,
      'Use a user name that contains only letters, digits, "_", ".", "@" and "-", and starts with a letter, a digit or "_".',
    );
  }
  const nonce = `READY-${randomBytes(8).toString("hex")}`;
  const token = `conn3x-${randomBytes(12).toString("hex")}`;
  const startup = createShellStartup({ login, environment, terminal, nonce, token }, events);
  const channel = await open(startup.bootstrap, startup.channelEvents, terminal);
  startup.attach(channel);
  await startup.ready;
  let unsentPrologue = prologue(token, environment, { ...login, user: channel.user });
  return {
    token,
    up: startup.up,
    write(data) {
      if (unsentPrologue === "" && Buffer.isBuffer(data)) return channel.write(data);
      channel.write(Buffer.concat([Buffer.from(unsentPrologue), Buffer.from(data as string)]));
      unsentPrologue = "";
    },
    drained: async () => channel.drained?.(),
    setPaused: (isPaused) => channel.setPaused?.(isPaused),
    end: () => channel.end(),
    close() {
      startup.leave();
      channel.close();
    },
    rest: startup.rest,
    truncate: startup.truncate,
    lastActivity: startup.lastActivity,
    received: startup.received,
  };
}
