/**
 * @module Implements the fact shell, a long-lived shell on the host that runs short built-in scripts. Requests are sent
 * without waiting, and results arrive in order.
 */

import { toTimerDelay } from "../concurrency.ts";
import {
  excessOutputError,
  HostError,
  PipelineAbortedError,
  TerminalRequiredError,
  withStarted,
} from "../host-error.ts";
import type { HostQueryTimeBudget } from "../host-query-time-budget.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { type CommandResult, maxResponseBytes, type RunCommandRequest } from "../session.ts";
import { skippedStatus } from "./request-pipeline.ts";
import { createRequestWriter, type ShellRequest } from "./request-writer.ts";
import { createResultCollector } from "./result-collector.ts";
import type { ChannelOpener, Shell } from "./shell.ts";
import { openShell } from "./shell.ts";

/** A script to run in the host's persistent shell, with callbacks for its result. */
export interface PersistentShellRequest extends ShellRequest {
  /** Whether the script is read-only, so that its duration counts towards the host's total time limit for reads. */
  readonly reads: boolean;
  /** The size limit of the response in bytes (default: 16 MiB). */
  readonly maxBytes?: number | undefined;
  /** The seconds to add to the timeout, because the script may wait before it starts its work. */
  readonly extraSeconds?: number;
  /** Set for a slow script in a reserved shell (see `shell-reservations.ts`). */
  readonly slow?: SlowScriptHooks;
  resolve(result: CommandResult): void;
  reject(error: HostError): void;
}

/** Replaces the shell's timeout for one script, and reports the script's progress. */
export interface SlowScriptHooks extends Pick<RunCommandRequest, "onOutput" | "onChunk"> {
  /** The number of seconds to wait for the result, or 0 for no limit. */
  readonly timeout: number;
  onStart(): void;
}

export interface FactShell {
  /** Sends a batch of requests to the remote shell in a single write. */
  submit(requests: readonly PersistentShellRequest[]): void;
  close(): void;
}

export interface FactShellEvents {
  /**
   * Called when the shell can no longer run requests.
   * @param unstarted the requests that definitely did not start and can be sent to a new shell
   * @param terminalWanted whether the new shell needs a terminal
   */
  ended(unstarted: readonly PersistentShellRequest[], terminalWanted?: boolean): void;
  /** Called when the host has sent too much output. No further requests may be sent to it. */
  flooded(error: HostError): void;
}

/**
 * The timeout for one read-only script, unless the script signals that it is starting a slow operation. A longer
 * `command_timeout` overrides it.
 */
export const queryTimeoutSeconds = 30;
/**
 * A query's timeout is extended while data arrives at least this fast. This tolerates slow networks, but stops a host
 * from stalling a run by trickling data.
 */
const minBytesPerSecond = 10_000;
/**
 * The timeout for one built-in script that changes the host. It is generous to allow for slow disks. A longer
 * `command_timeout` overrides it.
 */
const changeTimeoutSeconds = 120;

/**
 * Starts the persistent shell that runs built-in scripts on a host, using a new SSH channel.
 * @throws HostError if the shell cannot be started (see `openShell`)
 */
export async function openFactShell(
  open: ChannelOpener,
  login: SshLoginSettings,
  terminal: boolean,
  time: HostQueryTimeBudget,
  events: FactShellEvents,
): Promise<FactShell> {
  /** The requests that have been sent but not completed, in order. The host is running the first one. */
  const waiting = new Map<number, PersistentShellRequest>();
  const begun = new Set<number>();
  const timeoutSeconds = ({ reads, slow, extraSeconds = 0 }: PersistentShellRequest): number => {
    const seconds =
      slow?.timeout ?? Math.max(login.commandTimeout, reads ? queryTimeoutSeconds : changeTimeoutSeconds);
    return seconds === 0 ? 0 : seconds + extraSeconds;
  };
  /** Whether the running script has signalled a slow operation, which exempts it from the normal query timeout. */
  let isSlow = false;
  /** The number of bytes that had been received when the current timeout started. */
  let receivedBefore = 0;
  let timer: NodeJS.Timeout | undefined;
  let nextId = 1;
  let over = false;
  /** Set once the shell has failed or been closed. All later requests are rejected with this error. */
  let failure: HostError | undefined;
  let isReading = false;
  /** The listener of the script whose standard output is arriving. */
  let onChunk: SlowScriptHooks["onChunk"];

  /** Runs the clock of the host's time limit for reads. A read that is still waiting behind a change does not count. */
  const setReading = (reads: boolean): void => {
    if (reads === isReading) return;
    isReading = reads;
    if (reads) time.begin();
    else time.end();
  };
  const finish = (): PersistentShellRequest[] => {
    over = true;
    clearTimeout(timer);
    const left = [...waiting.values()];
    waiting.clear();
    setReading(false);
    return left;
  };
  const watchFirst = (): void => {
    clearTimeout(timer);
    const [first] = waiting.values();
    setReading(first?.reads === true);
    if (first === undefined || timeoutSeconds(first) === 0) return;
    receivedBefore = shell.received();
    const timeoutDelay = toTimerDelay(timeoutSeconds(first));
    if (!first.reads) timer = setTimeout(onTimeout, timeoutDelay);
    else timer = setTimeout(onTimeout, isSlow ? time.left() : Math.min(timeoutDelay, time.left()));
  };
  const onTimeout = (): void => {
    const [late] = waiting.values();
    const isProgressing = shell.received() - receivedBefore >= minBytesPerSecond * timeoutSeconds(late!);
    if (late!.reads && isProgressing && time.left() > 0) {
      watchFirst();
      return;
    }
    const allowed =
      late!.reads && time.left() <= 0
        ? "the remaining time allowed for gathering facts from this host"
        : `${timeoutSeconds(late!)} s`;
    const [first, ...rest] = finish();
    if (first!.reads) time.exhaust();
    shell.close();
    const message = `A request to ${login.host} took longer than ${allowed}`;
    first!.reject(new HostError("timeout", login.host, message, "", true));
    // The remaining requests are safe to resend. The old shell prints a BEGIN marker before each request and exits if
    // that write fails, so it cannot run them.
    events.ended(rest);
  };
  /** Rejects all pending requests with the same error, and records for each whether it may have started. */
  const failAll = (error: HostError, mayHaveBegun: (id: number) => boolean): void => {
    failure = error;
    const ids = [...waiting.keys()];
    finish().forEach((request, i) => {
      request.reject(withStarted(error, mayHaveBegun(ids[i]!)));
    });
    events.ended([]);
  };

  const results = createResultCollector({
    expects: (id) => waiting.has(id),
    started(id) {
      begun.add(id);
      waiting.get(id)!.slow?.onStart();
      onChunk = waiting.get(id)!.slow?.onChunk;
    },
    isSlow() {
      const [first] = waiting.values();
      if (isSlow || first === undefined) return;
      // A change keeps its timeout, which starts again with each signal.
      isSlow = first.reads;
      watchFirst();
    },
    completed(id, result) {
      const request = waiting.get(id)!;
      waiting.delete(id);
      begun.delete(id);
      isSlow = false;
      if (!request.reads) time.renew();
      watchFirst();
      if (request.link && result.status === skippedStatus)
        request.reject(new PipelineAbortedError(login.host));
      else request.resolve(result);
    },
  });
  const shell: Shell = await openShell(
    open,
    login,
    { environment: "facts", terminal },
    {
      mark(stream, content, label) {
        if (stream === "stdout" && label.startsWith("-e")) onChunk = undefined;
        results.mark(stream, content, label);
      },
      output(stream, chunk) {
        if (stream === "stdout" && !over) void onChunk?.(stream, chunk);
      },
      maxBytes: () =>
        Math.max(maxResponseBytes, ...[...waiting.values()].map(({ maxBytes = 0 }) => maxBytes)) -
        results.bufferedBytes(),
      printed(stream) {
        const [first] = waiting;
        const onOutput = first?.[1].slow?.onOutput;
        if (onOutput && begun.has(first[0]) && shell.rest(stream, 1).length > 0)
          onOutput((maxBytes) => shell.rest(stream, maxBytes));
      },
      flooded() {
        if (over) return;
        const error = excessOutputError(
          login.host,
          `The shell on ${login.host} sent more output than expected`,
        );
        shell.close();
        failAll(error, () => true);
        events.flooded(error);
      },
      ended(lost) {
        if (over) return;
        // The shell prints a marker when it starts each request, but those markers may have been lost along with the
        // connection. Assume that any pending request may have started.
        if (lost) return failAll(lost, () => true);
        const ended = new HostError(
          "lost",
          login.host,
          `The shell on ${login.host} exited while it was running a request`,
        );
        // If the shell exited without starting a request, a new shell would probably do the same, so fail instead of
        // retrying.
        if (begun.size === 0) return failAll(ended, () => false);
        const requests = [...waiting];
        finish();
        for (const [id, request] of requests) if (begun.has(id)) request.reject(withStarted(ended, true));
        events.ended(requests.filter(([id]) => !begun.has(id)).map(([, request]) => request));
      },
    },
  );
  const writeRequests = createRequestWriter(shell.token, terminal);
  shell.up.catch((error: HostError) => {
    if (over) return;
    if (error instanceof TerminalRequiredError) events.ended(finish(), true);
    else failAll(error, () => false);
  });

  return {
    submit(requests) {
      if (failure) {
        for (const request of requests) request.reject(withStarted(failure, false));
        return;
      }
      if (over) return events.ended(requests);
      const text = writeRequests(requests, nextId);
      for (const request of requests) waiting.set(nextId++, request);
      if (waiting.size === requests.length) watchFirst();
      shell.write(text);
    },
    close() {
      const left = finish();
      shell.close();
      failure = new HostError("closed", login.host, `The session with ${login.host} was closed`);
      for (const request of left) request.reject(withStarted(failure, true));
    },
  };
}
