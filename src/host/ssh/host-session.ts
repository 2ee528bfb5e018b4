/**
 * @module Implements the SSH session with one host. Short built-in scripts share one persistent shell on the host. Each
 * user command or large upload runs on a separate SSH channel.
 */

import { type CopyReport, collectCopyReports } from "../shell/copies/copy-reports.ts";
import { createKnownHashExchange } from "../shell/large-file-hashes.ts";
import { collectCreatedDirectories } from "../shell/walk/created-directory-reports.ts";
import { needsDialogue } from "./auth/become-prompt.ts";
import { deferred, toTimerDelay } from "./concurrency.ts";
import { type Fence, HostFence } from "./fence/host-fence.ts";
import { createPutJob, createPutNewJob, parsePutResult, putError } from "./files/put-file.ts";
import {
  HostError,
  PipelineAbortedError,
  TerminalRequiredError,
  UnresponsiveHostError,
  withStarted,
} from "./host-error.ts";
import { createReadBudget } from "./host-query-time-budget.ts";
import type { SshLoginSettings } from "./login/login.ts";
import {
  createRenewableLink,
  createServerState,
  type SharedSshdState,
} from "./login/renewable-connection.ts";
import type { CommandResult, RunCommandRequest, Session } from "./session.ts";
import { createRunId, stopMarkedCommand } from "./shell/command-marker.ts";
import { createOrphanTracker } from "./shell/orphaned-command-tracker.ts";
import { createRequestQueue } from "./shell/request-queue.ts";
import { runCommand, runInReservedShell } from "./shell/run-command.ts";
import { type ShellEnvironmentSetup, toEvalCommand } from "./shell/shell-command-lines.ts";
import { createShellReservations, type ShellReservation } from "./shell/shell-reservations.ts";
import { SpareShell } from "./shell/spare-shell.ts";
import { createPendingLogLines } from "./system-log.ts";
import type { Transport } from "./transport/transport.ts";

/** Aborts a running request with an error. */
type RequestAborter = (error: HostError) => void;

/**
 * The default limit on the total time spent reading from one host. It resets after a change to the host. A longer
 * `command_timeout` overrides it.
 */
const defaultReadBudgetSeconds = 300;

const readBudgetMs = ({ commandTimeout }: SshLoginSettings, seconds = defaultReadBudgetSeconds): number =>
  toTimerDelay(Math.max(seconds, commandTimeout));

/**
 * Returns the error for a host that has exceeded the total time allowed for read-only queries.
 * @param first the error from the query that was running when the time ran out, if any
 */
function readTimeoutError({ host }: SshLoginSettings, first?: HostError): HostError {
  return new HostError(
    "unreachable",
    host,
    first?.message ?? `${host} did not respond in time`,
    `Conn3x will not query ${host} again in this run. Increase command_timeout to wait longer.`,
    false,
    { cause: first },
  );
}

/** An SSH session with additional methods for closing its connection, which only the session pool calls. */
export interface HostSession extends Session {
  reset(): Promise<void>;
  /** Checks whether `findOrphanedCommand` needs no request to the host. */
  readonly hasOrphanList?: () => boolean;
  /** Closes the connection if it is open and idle, and returns undefined otherwise. The next request reconnects. */
  closeIfIdle(): Promise<void> | undefined;
  /** Closes all connections and rejects pending requests with code `closed`. */
  close(): Promise<void>;
}

/**
 * Creates an SSH session that connects on its first request.
 * @param run the ID of the current Conn3x run, used to recognise commands that earlier runs left running on the host
 * @param reading the total time in seconds allowed for read-only queries between two changes to the host (default: 300)
 * @param server the state that is shared with other sessions to the same SSH server
 * @param lease the lease under which the host is changed, if the state is sharded
 */
export function createHostSession(
  login: SshLoginSettings,
  transport: Transport,
  run: string = createRunId(),
  reading?: number,
  server: SharedSshdState = createServerState(),
  lease?: Fence,
): HostSession {
  const fence = lease && new HostFence(lease, login.host);
  const counters = { flushes: 0, requests: 0, channels: 0 };
  /** One abort callback for each command that is currently running on the host. */
  const running = new Set<RequestAborter>();
  let closed = false;
  /** The number of requests that have not completed yet. */
  let pendingRequests = 0;
  const awaitingIdle: (() => void)[] = [];
  const trackBusy =
    <Given extends readonly unknown[], T>(request: (...given: Given) => Promise<T>) =>
    async (...args: Given): Promise<T> => {
      pendingRequests++;
      try {
        return await request(...args);
      } finally {
        pendingRequests--;
        if (pendingRequests === 0) for (const then of awaitingIdle.splice(0)) then();
      }
    };

  const time = createReadBudget(readBudgetMs(login, reading));
  /** Set when the host has sent too much data. All later requests fail with this error. */
  let fatalError: HostError | undefined;

  // Work that outlasts `close` must not reconnect. Nothing would close that connection, so the process would never exit.
  const connect: Transport["connect"] = (settings, signal) =>
    closed ? Promise.reject(closedError()) : transport.connect(settings, signal);
  const link = createRenewableLink(login, { connect }, time, server, {
    whenIdle: (then) => (pendingRequests === 0 ? then() : awaitingIdle.push(then)),
    channel: () => counters.channels++,
    wrapShell: (shell) => fence?.guardShell(shell) ?? shell,
    unstarted(requests) {
      const late = requests.filter(({ reads }) => reads && time.isExhausted());
      for (const request of late) request.reject(readTimeoutError(login));
      queue.requeue(requests.filter((request) => !late.includes(request)));
    },
    flooded(error) {
      fatalError = error;
      queue.fail(error);
      void link.end();
    },
  });
  const countFlush = (requests: number): void => {
    counters.flushes++;
    counters.requests += requests;
  };
  const queue = createRequestQueue(link.facts, countFlush);
  const reservations = createShellReservations(
    () => (pendingRequests === 0 ? link.borrowFacts() : undefined),
    countFlush,
  );
  const leftovers = createOrphanTracker(run, ({ text }) => queue.query(text));
  const logLines = createPendingLogLines();
  const preludes: string[] = [];
  const takePrelude = (): string => preludes.splice(0).join("") + logLines.takeCommand();
  const sendChange: typeof queue.mutate = (script, pipelineSlot) =>
    (reservations.find(pipelineSlot) ?? queue).mutate(takePrelude() + script, pipelineSlot);
  const closedError = (): HostError =>
    new HostError("closed", login.host, `The session with ${login.host} was closed`);
  const assertOpen = (): void => {
    if (closed) throw closedError();
    const error = fatalError ?? fence?.findLoss();
    if (error) throw withStarted(error, false);
  };
  const assertReadTimeLeft = (): void => {
    if (time.isExhausted()) throw readTimeoutError(login);
  };
  /** Rejects a script before it is queued if it contains a NUL character, which no shell can process. */
  const assertNoNul = (script: string): void => {
    if (script.includes("\0")) throw new RangeError("a script cannot contain a NUL character");
  };

  const runOnOwnChannel = async (
    request: RunCommandRequest,
    environment: ShellEnvironmentSetup,
    onClose?: (close: RequestAborter) => void,
    prelude = request.reads ? "" : takePrelude(),
  ): Promise<CommandResult> => {
    assertOpen();
    assertNoNul(request.script);
    const channels = await link.channels();
    const { spare } = request;
    let end: RequestAborter | undefined;
    const began = (close: RequestAborter): void => {
      end = close;
      running.add(close);
      onClose?.(close);
    };
    const terminal = link.terminal();
    const needsMark = request.work !== undefined || request.signal !== undefined;
    const mark = needsMark ? leftovers.mark(request) : undefined;
    try {
      return await runCommand(channels.openTemporary, login, request, {
        environment,
        terminal,
        mark,
        prelude,
        fence,
        onClose: began,
        stop: () => queue.mutate(stopMarkedCommand(mark!).text),
        claimShell: (events) =>
          spare instanceof SpareShell ? spare.claim(channels, environment, events) : undefined,
      });
    } catch (error) {
      if (mark !== undefined && error instanceof HostError && error.started) leftovers.lost(mark);
      if (!(error instanceof TerminalRequiredError) || terminal) throw error;
      link.enableTerminal();
      return await runOnOwnChannel(request, environment, onClose, prelude);
    } finally {
      if (end) running.delete(end);
    }
  };

  const runReserved = async (
    reservation: ShellReservation,
    request: RunCommandRequest,
  ): Promise<CommandResult> => {
    assertOpen();
    assertNoNul(request.script);
    const [mark, prelude] = [leftovers.mark(request), takePrelude()];
    try {
      return await runInReservedShell(reservation, login, request, { mark, prelude });
    } catch (error) {
      if (error instanceof HostError && error.started) leftovers.lost(mark);
      throw error;
    }
  };

  /**
   * Runs a read-only command on a separate channel, and gives up when the host's total time limit for reads is reached.
   */
  const readWithinBudget = async (
    request: RunCommandRequest,
    environment: ShellEnvironmentSetup,
  ): Promise<CommandResult> => {
    assertReadTimeLeft();
    const late = deferred<never>();
    let close: RequestAborter | undefined;
    time.begin();
    const timer = setTimeout(() => {
      time.exhaust();
      late.reject(readTimeoutError(login));
      close?.(readTimeoutError(login));
    }, time.left());
    try {
      const work = runOnOwnChannel(request, environment, (end) => {
        close = end;
      });
      return await Promise.race([work, late.promise]);
    } catch (error) {
      if (error instanceof UnresponsiveHostError) time.exhaust();
      throw error;
    } finally {
      clearTimeout(timer);
      time.end();
    }
  };

  const createdDirectories = new Set<string>();
  const copyReports = new Map<string, CopyReport[]>();
  const withKnownHashes = createKnownHashExchange();
  const collectReports = (text: string, send: (text: string) => Promise<CommandResult>) =>
    collectCopyReports(text, copyReports, () =>
      collectCreatedDirectories(text, createdDirectories, (marked) => withKnownHashes(marked, send)),
    );

  const session: HostSession = {
    login,
    counters,
    createdDirectories,
    copyReports,
    access: link.access,
    logWithNextChange: logLines.add,
    runBeforeNextChange: ({ text }) => void preludes.push(`${toEvalCommand(text)}; `),
    hasOrphanList: leftovers.hasList,
    reserveShell: reservations.reserve,
    prepareChannel: (isBuiltIn) =>
      link.isEstablished() && !link.terminal() && !needsDialogue(login, false) && !fence?.findLoss()
        ? new SpareShell(link.channels(), login, isBuiltIn ? "facts" : "host")
        : undefined,
    async query(script, _written, maxBytes, after) {
      assertOpen();
      assertReadTimeLeft();
      assertNoNul(script.text);
      try {
        const target = reservations.find(after) ?? queue;
        return await withKnownHashes(script.text, (text) =>
          target.queryOnce(text, { maxBytes, isTidy: script.isTidy }),
        );
      } catch (error) {
        const isLate = error instanceof HostError && error.code === "timeout" && time.isExhausted();
        throw isLate ? readTimeoutError(login, error) : error;
      }
    },
    async mutate(script, _written, pipelineSlot) {
      assertOpen();
      assertNoNul(script.text);
      return collectReports(script.text, (text) => sendChange(text, pipelineSlot));
    },
    run(request) {
      const environment = request.isBuiltIn ? "facts" : "host";
      if (request.reads) return readWithinBudget(request, environment);
      const reservation = reservations.find(request.link);
      // Another channel would not wait for the earlier requests of the pipeline.
      if (request.link && !reservation) return Promise.reject(new PipelineAbortedError(login.host));
      const send = (script: string) =>
        reservation
          ? runReserved(reservation, { ...request, script })
          : runOnOwnChannel({ ...request, script }, environment);
      if (request.isBuiltIn) return collectReports(request.script, send);
      return collectCopyReports(request.script, copyReports, () => send(request.script));
    },
    async findOrphanedCommand(requests) {
      assertOpen();
      return leftovers.findOwner(requests);
    },
    async put(request) {
      assertOpen();
      const job = createPutJob(login, request);
      // A user's validation command needs its own channel, because the shared persistent shell runs only built-in
      // scripts.
      const ownChannel =
        job.stdin !== undefined || (request.validate !== undefined && !request.isValidationBuiltIn);
      const result = await collectReports(job.script, (script) =>
        ownChannel
          ? runOnOwnChannel({ ...job, script, onUpload: request.onUpload, spare: request.spare }, "facts")
          : sendChange(script, request.link),
      );
      if (result.status !== 0) throw putError(login, request, result);
    },
    async putNew(files, pipelineSlot) {
      assertOpen();
      const result = await collectReports(createPutNewJob(login, files), (text) =>
        sendChange(text, pipelineSlot),
      );
      return parsePutResult(login, files, result);
    },
    async reset() {
      time.reset();
      fatalError = undefined;
      queue.fail(closedError());
      await link.end();
    },
    closeIfIdle: () => (pendingRequests === 0 && link.isEstablished() ? link.end() : undefined),
    async close() {
      closed = true;
      queue.fail(closedError());
      for (const end of running) end(withStarted(closedError(), true));
      await link.end();
    },
  };
  return {
    ...session,
    query: trackBusy(session.query),
    mutate: trackBusy(session.mutate),
    run: trackBusy(session.run),
    findOrphanedCommand: trackBusy(session.findOrphanedCommand),
    put: trackBusy(session.put),
    putNew: trackBusy(session.putNew),
  };
}
