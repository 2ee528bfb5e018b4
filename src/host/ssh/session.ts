/** @module Defines the interface through which all other layers access hosts, independently of the transport. */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { PutFileRequest } from "../shell/put-file-request.ts";
import type { Script } from "../shell/script.ts";
import type { HostError } from "./host-error.ts";
import type { Login } from "./login/login.ts";
import type { PipelineSlot } from "./shell/request-pipeline.ts";
import type { AuthenticatedLogin } from "./transport/transport.ts";

/** The exit status and unmodified output of a command. */
export interface CommandResult {
  /** The exit status, or 128 + N if signal N killed the command. */
  readonly status: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  /** Whether the command had a terminal (sudo's `requiretty`): both streams are then in `stdout`, in order. */
  readonly merged?: true;
  /**
   * The machine-readable failure reason that a built-in script reported. Its marker line has been removed from the
   * output.
   */
  readonly cause?: FailureCause;
}

/** The default size limit for the response to one request, counting stdout and stderr together. */
export const maxResponseBytes = 16 * 1024 * 1024;

/** Controls how a request and its response appear in the log. By default, both are logged in full. */
export interface RequestLogOptions {
  /** A description of the request, such as `run the command`. */
  readonly purpose?: string;
  /** The text to log instead of the script, with secrets removed. */
  readonly text?: string;
  /** Transforms stdout and stderr before they are logged. */
  readonly output?: (output: string) => string;
}

/** A request to run a user's command, or a long-running built-in script, on a separate channel. */
export interface RunCommandRequest {
  /** The script for `/bin/sh`. It is sent over standard input and never appears in a process argument. */
  readonly script: string;
  /** The command's standard input. If it is unset, the input is empty. */
  readonly stdin?: Buffer | AsyncIterable<Buffer>;
  /** The size in bytes of a streamed {@link stdin}. */
  readonly stdinSize?: number;
  /** The timeout in seconds, which overrides the login's `commandTimeout`. */
  readonly timeout?: number;
  /**
   * The timeout in seconds for a built-in script after it has received all of {@link stdin}. If it is unset, no limit
   * applies.
   */
  readonly afterInput?: number;
  /**
   * Whether the script is built into Conn3x and runs in the same controlled environment as {@link Session.query}. By
   * default, it runs in the host's normal environment and in the user's home directory.
   */
  readonly isBuiltIn?: boolean;
  /**
   * Keys that identify a command which must not run twice concurrently. {@link Session.findOrphanedCommand} uses them
   * to detect that the same command is still running from an earlier run of this project.
   */
  readonly work?: readonly string[];
  /**
   * Like {@link work}, but these keys also match commands that other projects started, such as package manager
   * operations.
   */
  readonly sharedWork?: readonly string[];
  /**
   * Whether the command is read-only, so that its duration counts towards the host's total time limit for reads.
   * Defaults to false.
   */
  readonly reads?: boolean;
  readonly written?: RequestLogOptions;
}

/** Whether a running command was started by this project or by another one. */
export type CommandOwnerProject = "ours" | "others";

/** File content that is streamed to the host, so that it can be larger than the available memory. */
export interface StreamedContent {
  /** The size in bytes. */
  readonly size: number;
  /** The SHA-256 hash in lower-case hexadecimal, which is verified on the host. */
  readonly sha256: string;
  /** Opens the content for reading. */
  readonly open: () => AsyncIterable<Buffer>;
}

/** A request to write a whole file atomically. */
export interface FileUploadRequest extends PutFileRequest {
  readonly content: Buffer | StreamedContent;
  /**
   * The position of this write in a sequence of pipelined requests (see {@link Session.mutate}). Only small files without
   * a validation command can be pipelined.
   */
  readonly link?: PipelineSlot;
  /** The log options for the validation command. File content is never logged. */
  readonly written?: RequestLogOptions;
}

/** A request to write a file that is not expected to exist yet. The content must be small enough to be sent inline. */
export interface NewFileUploadRequest extends Omit<PutFileRequest, "validate"> {
  readonly content: Buffer;
}

export interface FileUploadResult {
  /** The number of files that were written, counted from the start of the list. */
  readonly placed: number;
  /**
   * The error, with code `write`, for the first file that failed. Later files were not attempted. It is absent if all
   * files were written.
   */
  readonly error?: HostError;
}

/**
 * The interface to one host through one login. A session connects on its first request. Requests from the same event
 * loop tick are sent together, and identical queries are sent only once.
 */
export interface Session {
  readonly login: Login;
  /**
   * Runs a short, read-only, built-in script in the fact shell as the become user. The script runs in `/` with the C
   * locale, umask 022, empty input, and without variables that change the behaviour of tools. Never pass a
   * user-supplied script.
   * @param maxBytes the size limit of the response in bytes, for content of a known size (default: 16 MiB)
   * @throws HostError if the host is unreachable, the connection is lost, the response is too large, or the read budget
   *   is exhausted
   */
  query(script: Script, written?: RequestLogOptions, maxBytes?: number): Promise<CommandResult>;
  /**
   * Runs a built-in script that changes the host, in the same environment as {@link query}. The script is never
   * deduplicated, and later requests run after it.
   * @param link a pipeline position. The script then only runs if all earlier requests in the pipeline have succeeded.
   * @throws HostError in the same cases as {@link query}, or PipelineAbortedError if the script was skipped
   */
  mutate(script: Script, written?: RequestLogOptions, link?: PipelineSlot): Promise<CommandResult>;
  /**
   * Runs a command on a separate channel.
   * @throws HostError in the same cases as {@link query}, or with code `timeout` if the command exceeds its timeout
   */
  run(request: RunCommandRequest): Promise<CommandResult>;
  /**
   * Checks whether an orphaned command for one of the requests is still running on the host, and returns its owner. A
   * command is orphaned if an earlier run started it or if this run lost its connection. For shared work, commands of
   * other projects count too. Commands are matched by {@link RunCommandRequest.work}, and are only found on hosts with
   * `/proc`.
   * @throws HostError in the same cases as {@link query}
   */
  findOrphanedCommand(requests: readonly RunCommandRequest[]): Promise<CommandOwnerProject | undefined>;
  /**
   * Writes a file atomically. The host creates a temporary file in the target's directory, verifies its SHA-256 hash,
   * sets the owner and mode, and renames it over the target.
   * @param onQueued called synchronously if the write is queued in the fact shell, which guarantees that later requests
   *   run after it. It is not called if the file uses a separate channel.
   * @throws HostError in the same cases as {@link query}, with code `write` if the write fails (full disk, read-only file
   *   system, missing permission), or with code `invalid` if validation fails
   */
  put(request: FileUploadRequest, onQueued?: () => void): Promise<void>;
  /**
   * Writes several new files in order and stops at the first failure. It needs one request and fewer processes than
   * repeated calls to {@link put}.
   * @param link a pipeline position, as for {@link mutate}
   * @throws HostError in the same cases as {@link mutate}, or with code `write` if the script was killed on the host
   */
  putNew(files: readonly NewFileUploadRequest[], link?: PipelineSlot): Promise<FileUploadResult>;
  /**
   * Closes the connection and clears any cached login failure, for example after a reboot. Pending requests fail with
   * code `closed`, and the next request reconnects.
   */
  reset(): Promise<void>;
  readonly access: SessionLoginControl;
  /** Counters for benchmarks and `-v`. */
  readonly counters: SessionCounters;
}

/**
 * Inspects and renews the login of a session. Changes to the user's groups, login shell or sshd settings only take
 * effect at a new login.
 */
export interface SessionLoginControl {
  /** Returns the details of the current login, or undefined before the first connection and for the local transport. */
  current(): AuthenticatedLogin | undefined;
  /** Checks whether `user` is the session's login user or become user. */
  actsAs(user: string): boolean;
  /**
   * Logs in on a second connection and runs a built-in script there as the become user. If the script succeeds, the
   * session switches to the new connection and closes the old one. Otherwise, it keeps the old connection.
   * @param port the new port of sshd, if it has changed. After a success, all of the run's sessions to this sshd use
   *   it.
   * @throws HostError if the login fails
   */
  logInAgain(script?: Script, port?: number): Promise<CommandResult>;
  /** Returns all of the run's sessions that have logged in to the same sshd, including this one. */
  all(): readonly SessionLoginControl[];
}

export interface SessionCounters {
  /** The number of request batches that were written to the host's persistent shell. */
  readonly flushes: number;
  /** The number of requests that were sent to the host's persistent shell. */
  readonly requests: number;
  /** The number of SSH channels that were opened, including the one for the persistent shell. */
  readonly channels: number;
}

/** The sessions of one run, with at most one session per distinct login. */
export interface SessionPool {
  /** Returns the session for a login. It never fails, because the connection is only opened by the first request. */
  session(login: Login): Session;
  /** Registers a secret that must be masked in the log. It is absent if logging is disabled. */
  readonly conceal?: (secret: string) => void;
  /** Masks the sensitive values in the settings of this pool's logins, such as an address or a part of a proxy command. */
  readonly maskLogins?: (text: string) => string;
  /** Closes all connections gracefully. Pending requests fail with code `closed`. */
  close(): Promise<void>;
}
