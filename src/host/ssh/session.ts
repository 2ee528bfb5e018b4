/**
 * @module The interface to hosts for all other layers. Nothing above it knows how a host is reached.
 */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { PutRequest } from "../shell/put-request.ts";
import type { Script } from "../shell/script.ts";
import type { HostError } from "./host-error.ts";
import type { Login } from "./login/login.ts";
import type { PipelineSlot } from "./shell/request-pipeline.ts";
import type { AuthenticatedLogin } from "./transport/transport.ts";

/** The answer of a command. Bytes are exact. */
export interface CommandResult {
  /** Exit status; 128 + N when signal N ended the command. */
  readonly status: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  /** Whether the command had a terminal (sudo's `requiretty`): both streams are then in `stdout`, in order. */
  readonly merged?: true;
  /** The cause that one of our scripts has reported. Its cause line is not part of the streams. */
  readonly cause?: FailureCause;
}

/** Bytes that the answer to one request may have, where no more are asked for: both streams together. */
export const maxResponseBytes = 16 * 1024 * 1024;

/** What a log may show of a request and its answer: everything, unless this says less. */
export interface LogOptions {
  /** What it is for: `run the command`. */
  readonly purpose?: string;
  /** Shown instead of the request's text: without its secrets. */
  readonly text?: string;
  /** What is shown of a stream of the answer. */
  readonly output?: (output: string) => string;
}

/** A command of the user, or one of ours that takes long: it gets a channel of its own. */
export interface RunRequest {
  /** Text for `/bin/sh`; travels over standard input, never in an argument. */
  readonly script: string;
  /** Bytes for the command's standard input; none means end of file at once. */
  readonly stdin?: Buffer | AsyncIterable<Buffer>;
  /** Number of bytes of a streamed {@link stdin}. */
  readonly stdinSize?: number;
  /** Seconds; overrides the login's `commandTimeout`. */
  readonly timeout?: number;
  /** Seconds that the script may take once it has all of {@link stdin}, where it is one of ours. Unset: no limit. */
  readonly afterInput?: number;
  /**
   * Whether the script is one of ours: it then runs in the environment of {@link Session.ask}. Default
   * false: in the host's own environment and its user's home.
   */
  readonly ours?: boolean;
  /**
   * For a command that must not run twice at once: texts, one of which is equal in all requests for the same work. Makes it
   * findable by {@link Session.leftRunning}.
   */
  readonly work?: readonly string[];
  /** The same for work that is one on the host whichever project does it: what a package manager does. */
  readonly sharedWork?: readonly string[];
  /** Whether it only looks: it shares the time that the host has for {@link Session.ask}. Default false. */
  readonly reads?: boolean;
  readonly written?: LogOptions;
}

/** Who began something that runs: this project, or another one. */
export type CommandOwner = "ours" | "others";

/** Content that is read while it is sent: a file that may be larger than memory. */
export interface StreamedContent {
  /** Bytes. */
  readonly size: number;
  /** SHA-256 in lower-case hexadecimal, which is checked on the host. */
  readonly sha256: string;
  /** Starts reading. */
  readonly open: () => AsyncIterable<Buffer>;
}

/** A whole file that is put in place atomically. */
export interface FilePut extends PutRequest {
  readonly content: Buffer | StreamedContent;
  /** As in {@link Session.act}; only without a validation, and for content that `canSendInline`. */
  readonly link?: PipelineSlot;
  /** Its `text` stands for the validation: content is never written into a log. */
  readonly written?: LogOptions;
}

/** A file that is expected not to be there yet, with content that `canSendInline`. */
export interface NewFilePut extends Omit<PutRequest, "validate"> {
  readonly content: Buffer;
}

export interface PutResult {
  /** How many of the files, from the first, are in place. */
  readonly placed: number;
  /** Why the host refused the next one, with code `write`; those after it were not begun. Absent: all are in place. */
  readonly error?: HostError;
}

/**
 * One login on one host. Connects when first asked for something; everything asked for in the same tick travels
 * together, and equal questions travel once.
 */
export interface Session {
  readonly login: Login;
  /**
   * Runs one of *our own* short scripts in the fact shell, as the become user: in English, from `/`, with umask 022,
   * without what in the host's environment changes tools, and with nothing to read. Never for anything a user supplies.
   * @param maxBytes bytes that the answer may have, where it is content of a known size; else {@link maxResponseBytes}
   * @throws HostError when the host cannot be reached or the connection is lost, when it sends more than that, or has
   *   had its time for reading
   */
  ask(script: Script, written?: LogOptions, maxBytes?: number): Promise<CommandResult>;
  /**
   * As {@link ask}, for a script that changes the host: it runs also where an equal one waits, and whatever is asked after
   * it is answered after it.
   * @param link makes it run only if all earlier requests of that chain have succeeded
   * @throws HostError as {@link ask}; `PipelineAbortedError` when it did not run
   */
  act(script: Script, written?: LogOptions, link?: PipelineSlot): Promise<CommandResult>;
  /** @throws HostError as {@link ask}, and with code `timeout` when the command took too long */
  run(request: RunRequest): Promise<CommandResult>;
  /**
   * Whether one of these requests still runs on the host for nobody here: begun by an earlier run of this project, or by this
   * one before the connection was lost; or, where the work is shared, by a run of another project. Found by
   * {@link RunRequest.work}, and only where the host has `/proc`.
   * @throws HostError as {@link ask}
   */
  leftRunning(requests: readonly RunRequest[]): Promise<CommandOwner | undefined>;
  /**
   * Writes a file atomically: temporary file in the target's directory, SHA-256 verified on the host, owner
   * and mode set, then renamed over the target.
   * @throws HostError as {@link ask}, and with code `write` when the host refuses (full disk, read-only, no right),
   *   with code `invalid` when the request's validation does
   * @param onQueued called, before anything else happens, where whatever is asked from then on is answered after the
   *   file is in place or refused; never where the file is sent by a channel of its own
   */
  put(request: FilePut, onQueued?: () => void): Promise<void>;
  /**
   * As {@link put} for each file in order, up to the first that is refused: in one request, and with fewer processes.
   * @param link as in {@link act}
   * @throws HostError as {@link act}, and with code `write` when it was killed on the host
   */
  putNew(files: readonly NewFilePut[], link?: PipelineSlot): Promise<PutResult>;
  /**
   * Ends the connection, if there is one, and forgets a login that failed: the next request connects anew. For a host
   * that was rebooted. What still waits fails with code `closed`.
   */
  reset(): Promise<void>;
  readonly access: SessionAccess;
  /** Counters for benchmarks and `-v`. */
  readonly counters: SessionCounters;
}

/** How a session is logged in. Groups, shell and sshd's settings are fixed at login: a change of them takes a new one. */
export interface SessionAccess {
  /** Undefined before the first connection, and without SSH. */
  current(): AuthenticatedLogin | undefined;
  /** Whether the session logs in as that user, or becomes it. */
  actsAs(user: string): boolean;
  /**
   * Logs in on a second connection, becomes the other user and runs one of our scripts there. If its status is 0 the session
   * goes on with that connection and ends the first; otherwise the first stays as it is.
   * @param port where sshd listens now, if it has moved: after a success all sessions of the run with it connect there
   * @throws HostError when the login fails
   */
  logInAgain(script?: Script, port?: number): Promise<CommandResult>;
  /** The run's sessions that have logged in to the same sshd, this one included. */
  all(): readonly SessionAccess[];
}

export interface SessionCounters {
  /** Flushes of requests to the fact shell after READY. */
  readonly flushes: number;
  /** Requests in the fact shell. */
  readonly requests: number;
  /** Channels opened, bootstrap included. */
  readonly channels: number;
}

/** The sessions of one run: at most one per distinct login. */
export interface SessionPool {
  /** Never fails and opens nothing; the connection is made at the first request. */
  session(login: Login): Session;
  /** Gets the secrets that no log may show. Absent where nothing is logged. */
  readonly conceal?: (secret: string) => void;
  /** Masks the sensitive values in the settings of this pool's logins, such as an address or a part of a proxy command. */
  readonly maskLogins?: (text: string) => string;
  /** Ends every connection cleanly. Requests that still wait fail with code `closed`. */
  close(): Promise<void>;
}
