/**
 * @module One login's session: facts through a queue, commands and large files on channels of their own.
 */

import { deferred, toTimerDelay } from "./concurrency.ts";
import { createPutJob, createPutNewJob, parsePutResult, putError } from "./files/put-file.ts";
import { HostError, TerminalRequiredError, UnresponsiveHostError, withStarted } from "./host-error.ts";
import type { Login } from "./login/login.ts";
import { createRenewableLink, createServerState, type SharedServerState } from "./login/renewable-link.ts";
import { createReadBudget } from "./read-budget.ts";
import type { CommandResult, RunRequest, Session } from "./session.ts";
import { createRunId } from "./shell/operation-mark.ts";
import { createOrphanTracker } from "./shell/orphan-tracker.ts";
import { createRequestQueue } from "./shell/request-queue.ts";
import { runCommand } from "./shell/run-command.ts";
import type { Environment } from "./shell/shell-lines.ts";
import type { Transport } from "./transport/transport.ts";

/** Ends a request from this side. */
type AbortRequest = (error: HostError) => void;

/** Seconds for everything that is read in one phase, where a login's command_timeout is not longer. */
const defaultReadBudgetSeconds = 300;

const readBudgetMs = ({ commandTimeout }: Login, seconds = defaultReadBudgetSeconds): number =>
  toTimerDelay(Math.max(seconds, commandTimeout));

/** @param first the question that was not answered in time, if that is it */
function readTimeoutError({ host }: Login, first?: HostError): HostError {
  return new HostError(
    "unreachable",
    host,
    first?.message ?? `${host} did not respond in time`,
    `Conn3x will not query ${host} again in this run. Increase command_timeout to wait longer.`,
    false,
    { cause: first },
  );
}

/** A session and what only its pool does with it. */
export interface HostSession extends Session {
  reset(): Promise<void>;
  /** Ends the connection, unless something waits for an answer; the next request connects anew. @returns whether it was */
  rest(): Promise<boolean>;
  /** Fails what still waits with code `closed` and ends the connections. */
  close(): Promise<void>;
}

/**
 * @param run names the run whose session it is: commands of others are found by {@link Session.leftRunning}
 * @param reading seconds that the host has for everything that is read in one phase; unset: as long as anybody needs
 * @param server shared with the other sessions of the run that reach the same sshd
 */
export function createHostSession(
  login: Login,
  transport: Transport,
  run: string = createRunId(),
  reading?: number,
  server: SharedServerState = createServerState(),
): HostSession {
  const counters = { flushes: 0, requests: 0, channels: 0 };
  /** Ends of the commands that run. */
  const running = new Set<AbortRequest>();
  let closed = false;
  /** Requests without their answer. */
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
  /** Why the host is not asked anything any more. */
  let fatalError: HostError | undefined;

  const link = createRenewableLink(login, transport, time, server, {
    whenIdle: (then) => (pendingRequests === 0 ? then() : awaitingIdle.push(then)),
    channel: () => counters.channels++,
    unstarted(requests) {
      const late = requests.filter(({ reads }) => reads && time.isExhausted());
      for (const request of late) request.reject(readTimeoutError(login));
      queue.again(requests.filter((request) => !late.includes(request)));
    },
    flooded(error) {
      fatalError = error;
      queue.fail(error);
      void link.end();
    },
  });
  const queue = createRequestQueue(link.facts, (requests) => {
    counters.flushes++;
    counters.requests += requests;
  });
  const leftovers = createOrphanTracker(run, ({ text }) => queue.ask(text));
  const closedError = (): HostError =>
    new HostError("closed", login.host, `The session with ${login.host} was closed`);
  const assertOpen = (): void => {
    if (closed) throw closedError();
    if (fatalError) throw withStarted(fatalError, false);
  };
  const assertReadTimeLeft = (): void => {
    if (time.isExhausted()) throw readTimeoutError(login);
  };
  /** Before anything is queued: no shell could be given it. */
  const assertNoNul = (script: string): void => {
    if (script.includes("\0")) throw new RangeError("a script cannot contain a NUL character");
  };

  const runOnOwnChannel = async (
    request: RunRequest,
    environment: Environment,
    onClose?: (close: AbortRequest) => void,
  ): Promise<CommandResult> => {
    assertOpen();
    assertNoNul(request.script);
    const { openTemporary } = await link.channels();
    let end: AbortRequest | undefined;
    const began = (close: AbortRequest): void => {
      end = close;
      running.add(close);
      onClose?.(close);
    };
    const terminal = link.terminal();
    const mark = request.work === undefined ? undefined : leftovers.mark(request);
    try {
      return await runCommand(openTemporary, login, request, { environment, terminal, mark, onClose: began });
    } catch (error) {
      if (mark !== undefined && error instanceof HostError && error.started) leftovers.lost(mark);
      if (!(error instanceof TerminalRequiredError) || terminal) throw error;
      link.enableTerminal();
      return await runOnOwnChannel(request, environment, onClose);
    } finally {
      if (end) running.delete(end);
    }
  };

  /** What is read on a channel of its own: its end is in time, or not waited for. */
  const readWithinBudget = async (request: RunRequest, environment: Environment): Promise<CommandResult> => {
    assertReadTimeLeft();
    const late = deferred<never>();
    let close: AbortRequest | undefined;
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

  const session: HostSession = {
    login,
    counters,
    access: link.access,
    async ask(script, _written, most) {
      assertOpen();
      assertReadTimeLeft();
      assertNoNul(script.text);
      try {
        return await queue.askOnce(script.text, { most, isTidy: script.isTidy });
      } catch (error) {
        const isLate = error instanceof HostError && error.code === "timeout" && time.isExhausted();
        throw isLate ? readTimeoutError(login, error) : error;
      }
    },
    async act(script, _written, pipelineSlot) {
      assertOpen();
      assertNoNul(script.text);
      return queue.act(script.text, pipelineSlot);
    },
    run(request) {
      const environment = request.ours ? "facts" : "host";
      return request.reads ? readWithinBudget(request, environment) : runOnOwnChannel(request, environment);
    },
    async leftRunning(requests) {
      assertOpen();
      return leftovers.findOwner(requests);
    },
    async put(request, onQueued) {
      assertOpen();
      const job = createPutJob(login, request);
      // What the user supplies never runs in the fact shell.
      const ownChannel =
        job.stdin !== undefined || (request.validate !== undefined && !request.isValidationBuiltIn);
      const work = ownChannel ? runOnOwnChannel(job, "facts") : queue.act(job.script, request.link);
      if (!ownChannel) onQueued?.();
      const result = await work;
      if (result.status !== 0) throw putError(login, request, result);
    },
    async putNew(files, pipelineSlot) {
      assertOpen();
      return parsePutResult(login, files, await queue.act(createPutNewJob(login, files), pipelineSlot));
    },
    async reset() {
      time.reset();
      fatalError = undefined;
      await link.end();
    },
    async rest() {
      if (pendingRequests > 0 || closed) return false;
      await link.end();
      return true;
    },
    async close() {
      closed = true;
      queue.fail(closedError());
      for (const end of running) end(withStarted(closedError(), true));
      await link.end();
    },
  };
  return {
    ...session,
    ask: trackBusy(session.ask),
    act: trackBusy(session.act),
    run: trackBusy(session.run),
    leftRunning: trackBusy(session.leftRunning),
    put: trackBusy(session.put),
    putNew: trackBusy(session.putNew),
  };
}
