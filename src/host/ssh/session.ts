/** @module Defines the interface through which all other layers access hosts, independently of the transport. */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { CopyReport } from "../shell/copies/copy-reports.ts";
import type { PutFileRequest } from "../shell/put-file-request.ts";
import type { Script } from "../shell/script.ts";
import type { PassphraseProvider } from "./auth/passphrase-provider.ts";
import type { HostError } from "./host-error.ts";
import type { SshLoginSettings } from "./login/login.ts";
import type { RequestPipeline, RequestPipelinePosition } from "./shell/request-pipeline.ts";
import type { AuthenticatedSshIdentity } from "./transport/transport.ts";

/** The exit status and unmodified output of a command. */
export interface CommandResult {
  /** The exit status, or 128 + N if signal N killed the command. */
  readonly status: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  /**
   * Set if the command ran on a terminal, as needed for sudo's `requiretty`. In that case, `stdout` also contains the
   * stderr output.
   */
  readonly merged?: true;
  /**
   * The machine-readable failure reason that a built-in script printed, such as `unsafe-path`. The line that reported
   * it is removed from the output.
   */
  readonly cause?: FailureCause;
  /** Set if the start of the output was discarded (see {@link RunCommandRequest.truncatesOutput}). */
  readonly truncated?: true;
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

/** The progress of an upload. The sent bytes include the few megabytes that the host may not have received yet. */
export interface UploadProgress {
  readonly sentBytes: number;
  readonly totalBytes: number;
}

/** Receives the progress of an upload when it starts and after each chunk. */
export type UploadListener = (progress: UploadProgress) => void;

/** Receives unmasked output. If it returns a promise, which must not reject, no more is read until that resolves. */
export type OutputChunkListener = (stream: "stdout" | "stderr", chunk: Buffer) => Promise<void> | undefined;

/** A channel that is opened ahead of its request (see {@link Session.prepareChannel}). */
export interface SpareChannel {
  /** Closes the channel, unless a request has used it. */
  close(): void;
}

/** A request to run a user's command, or a long-running built-in script, on a separate channel. */
export interface RunCommandRequest {
  /** The script for `/bin/sh`. It is sent over standard input and never appears in a process argument. */
  readonly script: string;
  /** The command's standard input. If it is unset, the input is empty. */
  readonly stdin?: Buffer | AsyncIterable<Buffer>;
  /** The size in bytes of a streamed {@link stdin}. */
  readonly stdinSize?: number;
  /** Receives the progress of sending {@link stdin}. A streamed input needs {@link stdinSize} for a correct total. */
  readonly onUpload?: UploadListener | undefined;
  /**
   * Receives the standard output as it arrives, instead of {@link CommandResult.stdout}. The output then has no size
   * limit and is not logged. If the function throws, the request fails with that error and the channel is closed.
   */
  readonly consumeStdout?: (chunk: Buffer) => void;
  /** Whether a stream that exceeds {@link maxResponseBytes} loses its start. By default, the request fails. */
  readonly truncatesOutput?: boolean | undefined;
  /** A lower limit for {@link truncatesOutput}, in bytes. It must exceed the mebibyte that is kept. */
  readonly maxStreamBytes?: number;
  /**
   * Receives the output as it arrives, in addition to the result. A reserved shell passes on only the standard output,
   * and does not wait for the listener, because {@link maxResponseBytes} limits its output.
   */
  readonly onChunk?: OutputChunkListener | undefined;
  /**
   * Ends the command and its descendants on a host with `/proc`. The result has the resulting exit status. A command that
   * has not been sent yet fails with code `closed`.
   */
  readonly signal?: AbortSignal;
  /** The timeout in seconds for this command. It overrides the host's `command_timeout` setting. */
  readonly timeout?: number;
  /** The timeout in seconds if neither {@link timeout} nor `command_timeout` is set. */
  readonly fallbackTimeout?: number | undefined;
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
   * Keys that identify an operation which must not overlap with the same operation from any Conn3x project, such as a
   * package installation. In contrast, {@link work} keys apply only within one project.
   */
  readonly sharedWork?: readonly string[];
  /**
   * Whether the command is read-only, so that its duration counts towards the host's total time limit for reads.
   * Defaults to false.
   */
  readonly reads?: boolean;
  /**
   * A position in a pipeline from {@link Session.reserveShell}. The script then runs in the reserved shell, and only if
   * all earlier scripts in the pipeline have succeeded. It must be built in, and cannot have {@link stdin}.
   */
  readonly link?: RequestPipelinePosition | undefined;
  /** The channel to use instead of a new one, if it is still usable. */
  readonly spare?: SpareChannel | undefined;
  readonly written?: RequestLogOptions;
  /**
   * Called whenever the running command prints something. `readTail` returns the last bytes of the stream that it
   * printed to, at the time of that call. The bytes are not masked.
   */
  readonly onOutput?: ((readTail: (maxBytes: number) => Buffer) => void) | undefined;
}

/** Whether a running command was started by this project or by another one. */
export type RunningCommandOrigin = "ours" | "others";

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
export interface FileUploadRequest extends PutFileRequest, Pick<RunCommandRequest, "spare"> {
  readonly content: Buffer | StreamedContent;
  /** Shell code that precedes the script which writes the file. */
  readonly prelude?: Script | undefined;
  /**
   * Set to send this write without waiting for earlier changes to finish. The host skips it if an earlier change in the
   * sequence fails. Only supported for small files without a validation command.
   */
  readonly link?: RequestPipelinePosition;
  /** The log options for the validation command. File content is never logged. */
  readonly written?: RequestLogOptions;
  /** Receives the progress of the upload. It is not called for content that is embedded in the script. */
  readonly onUpload?: UploadListener | undefined;
}

/**
 * A request to write a file that is not expected to exist yet. The content must be small enough to embed in a shell
 * script (32 KiB at most).
 */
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
 * Runs commands and writes files on one host. The connection is opened on the first request. Requests made in the same
 * event loop tick are sent together, and identical queries are sent only once.
 */
export interface Session {
  readonly login: SshLoginSettings;
  /**
   * Runs a short, read-only, built-in script as the become user, in a persistent shell on the host. The script runs in
   * `/` with the C locale, umask 022 and empty input. Environment variables that change the behaviour of tools are
   * unset. Never pass a user-supplied script.
   * @param maxBytes the size limit of the response in bytes, for content of a known size (default: 16 MiB)
   * @param after a pipeline from {@link reserveShell}. The query runs after its scripts, even if they fail.
   * @throws HostError if the host is unreachable, the connection is lost, the response is too large, or the host has
   *   exceeded its total time limit for queries
   */
  query(
    script: Script,
    written?: RequestLogOptions,
    maxBytes?: number,
    after?: RequestPipeline,
  ): Promise<CommandResult>;
  /**
   * Runs a built-in script that changes the host, in the same environment as {@link query}. The script is never
   * deduplicated, and later requests run after it.
   * @param link a pipeline position. The script then only runs if all earlier requests in the pipeline have succeeded.
   * @throws HostError in the same cases as {@link query}, or PipelineAbortedError if the script was skipped
   */
  mutate(script: Script, written?: RequestLogOptions, link?: RequestPipelinePosition): Promise<CommandResult>;
  /**
   * Runs a command on a separate channel.
   * @throws HostError in the same cases as {@link query}, or with code `timeout` if the command exceeds its timeout
   */
  run(request: RunCommandRequest): Promise<CommandResult>;
  /**
   * Reserves the idle persistent shell for slow built-in scripts, which then need no separate channel. The caller must
   * queue all requests of the pipeline at once. A script must not leave a process running that has inherited its
   * output, because that process could write into later responses.
   * @returns undefined if the session is in use, in which case each script needs a separate channel
   */
  readonly reserveShell?: () => Promise<RequestPipeline | undefined>;
  /**
   * Starts to open a channel for a later {@link run} or {@link put}. The shell gets its environment now, so the caller
   * must close the channel if a step changes the host in between.
   * @param isBuiltIn see {@link RunCommandRequest.isBuiltIn}. It is true for a write.
   * @returns undefined if the login needs a password or a terminal, because an unused channel would add a prompt
   */
  readonly prepareChannel?: (isBuiltIn: boolean) => SpareChannel | undefined;
  /**
   * Checks whether one of these commands is still running on the host, left over from an earlier run or a lost
   * connection. Returns whether this project or another one started it, or undefined if nothing is running. Commands
   * are matched by their `work` and `sharedWork` keys, and can only be found on hosts with `/proc`.
   * @throws HostError in the same cases as {@link query}
   */
  findOrphanedCommand(requests: readonly RunCommandRequest[]): Promise<RunningCommandOrigin | undefined>;
  /**
   * Writes a file atomically. The host creates a temporary file in the target's directory, verifies its SHA-256 hash,
   * sets the owner and mode, and renames it over the target.
   * @throws HostError in the same cases as {@link query}, with code `write` if the write fails (full disk, read-only
   *   file system, missing permission), or with code `invalid` if validation fails
   */
  put(request: FileUploadRequest): Promise<void>;
  /**
   * Writes several new files in order and stops at the first failure. It needs one request and fewer processes than
   * repeated calls to {@link put}.
   * @param link a pipeline position, as for {@link mutate}
   * @throws HostError in the same cases as {@link mutate}, or with code `write` if the script was killed on the host
   */
  putNew(files: readonly NewFileUploadRequest[], link?: RequestPipelinePosition): Promise<FileUploadResult>;
  /**
   * Closes the connection and clears any cached login failure, for example after a reboot. Pending requests fail with
   * code `closed`, and the next request reconnects.
   */
  reset(): Promise<void>;
  /**
   * Writes a line to the host's system log as part of the next request that changes the host. A failure to log is
   * ignored. The method is absent if the session does not run scripts on a real host.
   */
  readonly logWithNextChange?: (line: string) => void;
  /**
   * Runs a built-in script at the start of the next request that changes the host. The script must not fail, print or
   * read input. The method is absent if the session does not run scripts on a real host.
   */
  readonly runBeforeNextChange?: (script: Script) => void;
  readonly access: SshReloginControl;
  /**
   * The physical paths of the directories that built-in scripts have created. The caller deletes each path that it has
   * recorded. It is absent if the session does not run scripts on a real host.
   */
  readonly createdDirectories?: Set<string>;
  /** The reports of the scripts that begin with `buildCopyPrelude`, by token. The caller deletes its entry. */
  readonly copyReports?: Map<string, CopyReport[]>;
  /** The numbers of requests and SSH channels used, for benchmarks and verbose (`-v`) output. */
  readonly counters: SessionCounters;
}

/** A session without the methods that change a host. Its `run` is for the queries that need a separate channel. */
export type ReadOnlySession = Omit<
  Session,
  | "mutate"
  | "put"
  | "putNew"
  | "reserveShell"
  | "prepareChannel"
  | "logWithNextChange"
  | "runBeforeNextChange"
>;

/**
 * Lets a step inspect the current SSH login or log in again. Changes to the user's groups, login shell or sshd settings
 * only take effect after a new login.
 */
export interface SshReloginControl {
  /**
   * Returns details of the current SSH login, such as the user and host key. Returns undefined before the first
   * connection, or if the host is managed locally without SSH.
   */
  current(): AuthenticatedSshIdentity | undefined;
  /** Checks whether `user` is the session's login user or become user. */
  actsAs(user: string): boolean;
  /**
   * Logs in on a second connection and runs a built-in script there as the become user. If the script succeeds, the
   * session switches to the new connection and closes the old one. Otherwise, it keeps the old connection.
   * @param to the new port or address of sshd. After a success, all of the run's sessions to this sshd use it.
   * @throws HostError if the login fails
   */
  logInAgain(
    script?: Script,
    to?: Partial<Pick<SshLoginSettings, "port" | "movedAddress">>,
  ): Promise<CommandResult>;
  /**
   * Runs a built-in script in the persistent shell of each new login, while the old connection is still open, until the result
   * is disposed of. The script must print nothing, and its status is ignored.
   */
  runAtNewLogins(script: Script): Disposable;
  /** Runs a task during which the connection is not closed as idle, because a new login may be impossible. */
  holdConnection<T>(task: () => Promise<T>): Promise<T>;
  /** Returns the settings for a new login, with this run's changes to sshd, and the source of a missing passphrase. */
  describeLogin?(): {
    readonly login: SshLoginSettings;
    readonly passphrases?: PassphraseProvider | undefined;
  };
  /** Records a host key that this run has installed, for {@link SessionPool.listSshdChanges}. */
  recordHostKey?(key: string): void;
  /** Returns every session in this run that has logged in to the same SSH server, including this session. */
  all(): readonly SshReloginControl[];
}

export interface SessionCounters {
  /** The number of request batches that were written to the host's persistent shell. */
  readonly flushes: number;
  /** The number of requests that were sent to the host's persistent shell. */
  readonly requests: number;
  /** The number of SSH channels that were opened, including the one for the persistent shell. */
  readonly channels: number;
}

/** Identifies a run in the history and in the system logs of hosts. */
export interface RunAttribution {
  /** The run ID, which consists of 12 random hexadecimal characters. */
  readonly id: string;
  /** The user who started the run, as `user@machine`. */
  readonly user: string;
}

/** The SSH sessions of one Conn3x run. Hosts with identical connection settings share a session. */
export interface SessionPool {
  /**
   * Returns the session for the given SSH connection settings. This never fails, because the connection is not opened
   * until the first request.
   */
  session(login: SshLoginSettings): Session;
  /** The run that the system logs of the hosts name. If it is absent, changes are not logged there. */
  readonly attribution?: RunAttribution;
  /** Registers a secret that must be masked in the log. It is absent if logging is disabled. */
  readonly conceal?: (secret: string) => void;
  /**
   * Masks any sensitive SSH connection settings that appear in `text`, such as an address or part of a proxy command.
   */
  readonly maskLogins?: (text: string) => string;
  /** Returns the ports and host keys that the sessions of this pool have changed. */
  listSshdChanges?(): SshdChanges;
  /** Makes new logins follow the changes that another pool of the same run has made. Later calls take precedence. */
  restoreSshdChanges?(changes: SshdChanges): void;
  /** Closes all connections gracefully. Pending requests fail with code `closed`. */
  close(): Promise<void>;
}

/** The changed ports and host keys, by a hash of the route to each server, which may contain secrets. */
export type SshdChanges = ReadonlyMap<
  string,
  Partial<Pick<SshLoginSettings, "port" | "movedAddress" | "hostKey">>
>;
