/**
 * @module Runs one command on a separate SSH channel. All user-supplied commands and most slow scripts run this way.
 * The shell prints a marker on stdout and stderr when the command ends, so a background child process cannot delay the
 * result or add output. If the command kills its shell before the markers are printed, the channel's exit status is
 * used.
 */

import { extractFailureCause } from "../../../diagnostics/failure-cause.ts";
import { deferred, toTimerDelay } from "../concurrency.ts";
import type { HostFence } from "../fence/host-fence.ts";
import { excessOutputError, HostError, UnresponsiveHostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { type CommandResult, maxResponseBytes, type RunCommandRequest } from "../session.ts";
import { feedStdin, getInputSize } from "./feed-stdin.ts";
import type { ShellEvents } from "./output-marker-reader.ts";
import { OutputTap } from "./output-tap.ts";
import { createResultCollector } from "./result-collector.ts";
import type { ChannelOpener, Shell } from "./shell.ts";
import { openShell } from "./shell.ts";
import type { ShellEnvironmentSetup, StdinSource } from "./shell-command-lines.ts";
import {
  inMarkedShell,
  inOwnShell,
  inSubshell,
  requestLine,
  withInputLength,
  withTimeLimit,
} from "./shell-command-lines.ts";
import type { ShellReservation } from "./shell-reservations.ts";
import { createStdoutStream } from "./stdout-stream.ts";

/**
 * If the remote shell fails without marking the end of a command's output, the output is considered complete once no
 * data has arrived for this long.
 */
const quietPeriodMs = 300;
/** The time that is allowed for sending each byte of a request, which assumes a very slow network. */
const transferMsPerByte = 0.1;
/** How long to wait, after a command's timeout expires, for the host to report that it killed the command. */
const graceSeconds = 10;
/** The tolerance for network delays, which can make a command's duration appear shorter than its timeout. */
const jitterMs = 500;
/** The exit status after SIGKILL, which the timeout watcher sends. */
const killedStatus = 128 + 9;

export interface RunCommandOptions {
  readonly environment: ShellEnvironmentSetup;
  readonly terminal: boolean;
  /** A unique tag for finding the command's process on the host after a lost connection (see `command-marker.ts`). */
  readonly mark?: string | undefined;
  /** Shell code that runs before the command and ends with `; `. It must not read input or print output. */
  readonly prelude?: string;
  readonly fence?: HostFence | undefined;
  /** Returns the shell that was started ahead of the command, if there is a usable one. */
  claimShell?(events: ShellEvents): Promise<Shell | undefined> | undefined;
  /** Ends the command on the host, after the request's signal has been aborted. */
  stop?(): Promise<unknown>;
  /** Called once with a function that stops waiting for the command and fails it with the given error. */
  onClose?(close: (error: HostError) => void): void;
}

/**
 * Runs a command on a new channel and returns its result.
 * @throws HostError if the shell cannot be started (see `openShell`), or with code `timeout`, `too_much`, `lost` or
 *   `closed`
 */
export async function runCommand(
  open: ChannelOpener,
  login: SshLoginSettings,
  request: RunCommandRequest,
  options: RunCommandOptions,
): Promise<CommandResult> {
  const input = request.stdin ? "channel" : "nothing";
  const { terminal, mark, fence, prelude = "" } = options;
  const changeFence = request.reads ? undefined : fence;
  const extraSeconds = changeFence?.extraSeconds ?? 0;
  const assertLease = (): void => {
    const loss = fence?.findLoss();
    if (loss !== undefined) throw loss;
  };
  const limit = getTimeLimit(login, request);
  const outcome = deferred<CommandResult>();
  let beganAt: number | undefined;
  let timer: NodeJS.Timeout | undefined;
  let closeTimer: NodeJS.Timeout | undefined;
  let stopFeeding: (() => void) | undefined;
  let isOver = false;
  let isTruncated = false;
  let exitStatus: number | undefined;
  let stopping: Promise<unknown> | undefined;
  const stop = (): void => {
    // If the request fails, the connection is lost or closed, which the command reports too.
    stopping = options.stop?.().catch(() => undefined);
  };
  // Two truncated streams stay below this limit, so only a host that forges markers can still exceed it.
  const maxBufferedBytes = request.truncatesOutput ? 3 * maxResponseBytes : maxResponseBytes;

  const results = createResultCollector({
    expects: (id) => id === 1,
    started() {
      clearTimeout(timer);
      beganAt = performance.now();
      if (request.signal?.aborted) stop();
      else request.signal?.addEventListener("abort", stop);
      // The shell has read the whole request, so any further input goes to the command.
      // Built-in scripts discard a partial upload, whereas a user's command could act on truncated input.
      const check = options.environment === "facts" ? assertLease : undefined;
      stopFeeding = feedStdin(shell, login, request, (error) => outcome.reject(error), extraSeconds, check);
      if (limit > 0)
        timer = setTimeout(
          () => outcome.reject(noResultError(login, limit)),
          toTimerDelay(limit + graceSeconds + extraSeconds),
        );
    },
    completed(_id, result) {
      if (wasStopped(result, limit, beganAt!)) outcome.reject(commandTimeoutError(login, limit));
      else outcome.resolve(terminal ? { ...result, merged: true } : result);
    },
  });
  const tap =
    request.onChunk &&
    new OutputTap(request.onChunk, (isPaused) => {
      shell.setPaused(isPaused);
      // The wait for the remaining output must not expire while that output is not being read.
      if (exitStatus !== undefined) events.exited!(exitStatus);
    });
  const onMark: ShellEvents["mark"] = (name, content, label) => {
    tap?.mark(name, label);
    results.mark(name, content, label);
  };
  const stream = request.consumeStdout && createStdoutStream(request.consumeStdout, onMark, outcome.reject);
  const withoutMarks = (status: number): void =>
    outcome.resolve(
      extractFailureCause({
        status,
        stdout: stream?.finish(shell.rest("stdout")) ?? shell.rest("stdout"),
        stderr: shell.rest("stderr"),
      }),
    );

  const events: ShellEvents = {
    mark: onMark,
    ...stream?.events,
    output: (name, chunk) => tap?.push(name, chunk),
    maxBytes: () => maxBufferedBytes - results.bufferedBytes(),
    flooded: () => outcome.reject(outputLimitError(login, request.isBuiltIn === true)),
    printed(stream) {
      if (beganAt === undefined) return;
      const { truncatesOutput, maxStreamBytes = maxResponseBytes } = request;
      if (truncatesOutput && shell.truncate(stream, maxStreamBytes)) isTruncated = true;
      if (shell.rest(stream, 1).length > 0) request.onOutput?.((maxBytes) => shell.rest(stream, maxBytes));
    },
    exited(status) {
      // Nothing would clear a new timer, which would delay the exit of this process.
      if (isOver) return;
      const patienceMs = toTimerDelay(login.connectTimeout);
      clearTimeout(timer);
      exitStatus = status;
      if (tap?.isPaused) return;
      // A shell that exits with 0 has printed its markers, but its status can overtake them on a busy connection.
      if (status === 0) {
        const isTracked = request.work !== undefined;
        timer = setTimeout(
          () => outcome.reject(orphanedCommandError(login, undefined, isTracked)),
          patienceMs,
        );
        return;
      }
      const start = performance.now();
      const end = start + patienceMs;
      const whenQuiet = (): void => {
        const quiet = performance.now() - Math.max(start, shell.lastActivity());
        if (quiet >= quietPeriodMs || performance.now() > end) withoutMarks(status);
        else timer = setTimeout(whenQuiet, quietPeriodMs - quiet);
      };
      whenQuiet();
    },
    ended(lost, status) {
      clearTimeout(closeTimer);
      if (!lost && status !== undefined) withoutMarks(status);
      else outcome.reject(orphanedCommandError(login, lost, request.work !== undefined));
    },
  };
  const shell: Shell =
    (await options.claimShell?.(events)) ?? (await openShell(open, login, options, events));
  options.onClose?.((error) => outcome.reject(error));
  shell.up.catch((error: unknown) => outcome.reject(error));

  const script = buildCommandLine(request.script, input, { limit, mark, environment: options.environment });
  const body = terminal && request.stdin ? withInputLength(getInputSize(request), script) : script;
  const line = changeFence?.guardCommandLine(prelude + body) ?? prelude + body;
  const text = requestLine(shell.token, 1, line, "; exit");
  timer = setTimeout(
    () => outcome.reject(notStartedError(login)),
    toTimerDelay(login.connectTimeout) + transferMsPerByte * text.length,
  );
  const obstacle = request.signal?.aborted ? interruptedError(login) : fence?.findLoss();
  if (obstacle === undefined) shell.write(text);
  else outcome.reject(obstacle);
  try {
    const result = await outcome.promise;
    const refusal = changeFence?.findRefusal(result);
    if (refusal !== undefined) throw refusal;
    return isTruncated ? { ...result, truncated: true } : result;
  } finally {
    isOver = true;
    clearTimeout(timer);
    stopFeeding?.();
    stream?.stop();
    tap?.stop();
    request.signal?.removeEventListener("abort", stop);
    // Give the remote shell time to exit before closing the channel, because sshd counts the channel towards
    // `MaxSessions` until the shell exits.
    closeTimer = setTimeout(() => shell.close(), quietPeriodMs).unref();
    if (stopping !== undefined) await stopping;
  }
}

/**
 * Runs a built-in script in a reserved shell instead of a new channel, with the same time limit and errors.
 * @throws HostError with code `timeout`, `too_much`, `lost` or `closed`, or PipelineAbortedError if it was skipped
 */
export async function runInReservedShell(
  reservation: ShellReservation,
  login: SshLoginSettings,
  request: RunCommandRequest,
  { mark, prelude }: { readonly mark: string; readonly prelude: string },
): Promise<CommandResult> {
  const limit = getTimeLimit(login, request);
  let beganAt = performance.now();
  const slow = {
    timeout: limit > 0 ? limit + graceSeconds : 0,
    onOutput: request.onOutput,
    onChunk: request.onChunk,
    onStart() {
      beganAt = performance.now();
    },
  };
  const script = prelude + inMarkedShell(request.script, limit, mark);
  const result = await reservation.runSlow({ script, link: request.link, slow }).catch((error: unknown) => {
    if (!(error instanceof HostError && error.started)) throw error;
    if (error.code === "timeout") throw noResultError(login, limit);
    throw error.code === "lost" ? orphanedCommandError(login, error, true) : error;
  });
  if (wasStopped(result, limit, beganAt)) throw commandTimeoutError(login, limit);
  return result;
}

/** Returns a command's timeout in whole seconds, or 0 for no limit. */
const getTimeLimit = (login: SshLoginSettings, { timeout, fallbackTimeout }: RunCommandRequest): number =>
  Math.ceil(timeout ?? (login.commandTimeout || (fallbackTimeout ?? login.fallbackTimeout ?? 0)));

/** Checks whether the timeout watcher has killed a command. */
const wasStopped = ({ status }: CommandResult, limit: number, beganAt: number): boolean =>
  limit > 0 && status === killedStatus && performance.now() - beganAt >= limit * 1000 - jitterMs;

interface ShellCommandLineSettings {
  readonly environment: ShellEnvironmentSetup;
  /** The timeout in seconds, or 0 for no limit. */
  readonly limit: number;
  readonly mark: string | undefined;
}

function buildCommandLine(
  script: string,
  input: StdinSource,
  { environment, limit, mark }: ShellCommandLineSettings,
): string {
  if (limit > 0) return withTimeLimit(script, input, limit, mark);
  return environment === "facts" && mark === undefined
    ? inSubshell(script, input)
    : inOwnShell(script, input, mark);
}

function outputLimitError({ host }: SshLoginSettings, isBuiltIn: boolean): HostError {
  const limitText = `${maxResponseBytes / 2 ** 20} MiB`;
  if (isBuiltIn) return excessOutputError(host, `${host} sent a response larger than ${limitText}`);
  const advice =
    "Conn3x stopped reading the output, but the command may still be running. Redirect its output to a file.";
  return excessOutputError(host, `The command on ${host} printed more than ${limitText}`, advice);
}

const interruptedError = ({ host }: SshLoginSettings): HostError =>
  new HostError("closed", host, `The run was interrupted before the command started on ${host}`);

function commandTimeoutError(login: SshLoginSettings, limit: number): HostError {
  const message = `The command on ${login.host} took longer than ${limit} s and was stopped`;
  return new HostError("timeout", login.host, message, "", true);
}

/** Returns the error for a shell that has started but did not read its request in time. */
function notStartedError({ host, connectTimeout }: SshLoginSettings): HostError {
  const message = `The shell on ${host} did not start the command within ${connectTimeout} s`;
  return new UnresponsiveHostError(
    "timeout",
    host,
    message,
    "Increase connect_timeout to wait longer.",
    true,
  );
}

/**
 * Returns the error for a host that did not report killing a command after its timeout. The command's state is unknown.
 */
function noResultError(login: SshLoginSettings, limit: number): HostError {
  return new UnresponsiveHostError(
    "timeout",
    login.host,
    `The command on ${login.host} exceeded its timeout of ${limit} s, and the host sent no result within another ${graceSeconds} s`,
    "The host may have stopped responding, and the command may still be running on it.",
    true,
  );
}

/**
 * Returns the error for a command whose channel closed without a result.
 * @param lost the connection's error, if the whole connection was lost
 */
function orphanedCommandError(
  login: SshLoginSettings,
  lost: HostError | undefined,
  tracked = false,
): HostError {
  const message = `${login.host} closed the SSH channel without reporting the command's exit status`;
  const orphan = tracked
    ? "The command may still be running on the host. The next apply waits for it to finish before starting the same operation again."
    : "The command may still be running on the host.";
  const advice = lost?.advice ? `${lost.advice}\n${orphan}` : orphan;
  return new HostError(lost?.code ?? "lost", login.host, lost?.message ?? message, advice, true);
}
