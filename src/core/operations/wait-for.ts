/** @module Waits for a condition on a host by polling, so that a wait can survive a lost connection or a reboot. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { markOutput } from "../../diagnostics/program-output.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import type {
  CommandResponse,
  Operation,
  Probe,
  WaitOperation,
} from "../../resources/framework/operation.ts";
import { pause as defaultPause } from "../concurrency.ts";
import { logOptions, queryHost } from "../hosts/query-host.ts";
import { InstanceFailure } from "../provider-context.ts";

/**
 * The timeout, in seconds, of one poll while a host may be rebooting. A connection to a host that has gone down hangs
 * without an error.
 */
const maxResponseSeconds = 20;

export interface HostWaitOptions {
  /** Aborted when the user interrupts the run. This cancels the wait, unless the host is rebooting. */
  readonly stopping?: AbortSignal;
  /** The function that sleeps between polls. Tests replace it to avoid real delays. */
  readonly pause?: typeof defaultPause;
  /** Whether to omit the output of the last poll from error messages because it may be sensitive. Defaults to false. */
  readonly hidesOutput?: boolean;
}

/**
 * Polls a host until the operation's query succeeds.
 * @param firstPoll the response to a poll that has been sent in advance
 * @returns the successful response
 * @throws InstanceFailure on a timeout, or on an interrupt unless the operation has `reconnect` set
 * @throws HostError if the host cannot be queried, except for transient errors with `reconnect`
 */
export async function waitFor(
  session: ReadOnlySession,
  operation: WaitOperation,
  { hidesOutput = false, pause = defaultPause, ...waiting }: HostWaitOptions,
  firstPoll?: ReturnType<typeof pollOnce>,
): Promise<CommandResponse> {
  // Ignore interrupts during a reboot. If its completion were not recorded, the next run would reboot the host again.
  const stopping = operation.reconnect ? undefined : waiting.stopping;
  const deadline = performance.now() + operation.timeout * 1000;
  let isLast = false;
  let sentPoll = firstPoll;
  while (true) {
    const response = await (sentPoll ?? pollOnce(session, operation, deadline, hidesOutput, stopping));
    sentPoll = undefined;
    if (!(response instanceof HostError)) {
      if (response.status === 0) return response;
      if (response.status === operation.fatalStatus)
        throw new InstanceFailure(unmeetableConditionError(session, operation, response));
    }
    if (stopping?.aborted) throw new InstanceFailure(interruptedError(session, operation));
    const left = deadline - performance.now();
    if (isLast || left <= 0) throw new InstanceFailure(timeoutError(session, operation, response));
    // The last poll happens at the deadline, even if the interval is longer than the remaining time.
    isLast = left <= operation.interval * 1000;
    await pause(isLast ? left : operation.interval * 1000, stopping);
    if (stopping?.aborted) throw new InstanceFailure(interruptedError(session, operation));
  }
}

/** Checks whether an operation is a wait that polls in the persistent shell, which runs its queries in order. */
export const isOrderedWait = (one: Operation): one is WaitOperation =>
  one.do === "wait" && one.probe.type === "script" && !one.reconnect;

/** Calls {@link waitFor} for each of some ordered waits in turn, but sends their first polls in one round trip. */
export async function waitForAll(
  session: ReadOnlySession,
  operations: readonly WaitOperation[],
  options: HostWaitOptions,
): Promise<readonly CommandResponse[]> {
  const { hidesOutput = false, stopping } = options;
  let polls = operations.map((one) =>
    pollOnce(session, one, performance.now() + one.timeout * 1000, hidesOutput, stopping),
  );
  for (const poll of polls) poll.catch(() => undefined);
  const responses: CommandResponse[] = [];
  for (const [i, operation] of operations.entries()) {
    responses.push(await waitFor(session, operation, options, polls[i]));
    // A condition only counts after the earlier ones have been met.
    if (responses[i] !== (await polls[i])) polls = [];
  }
  return responses;
}

/**
 * Polls the host once for the condition being waited on, and gives up at the deadline if the host does not respond.
 * @returns the response, or the error if the failure may be transient
 */
async function pollOnce(
  session: ReadOnlySession,
  { probe, purpose, reconnect = false }: WaitOperation,
  deadline: number,
  hidesOutput: boolean,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse | HostError> {
  if (reconnect) await session.reset();
  const left = Math.max(1, Math.ceil((deadline - performance.now()) / 1000));
  const limit = reconnect ? Math.min(left, maxResponseSeconds) : left;
  try {
    const written = logOptions(hidesOutput, `wait for ${purpose}`);
    const response = queryHost(session, withTimeout(probe, limit), { written, stopping });
    return await withinSeconds(limit, session, response, stopping);
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    const mayPollAgain = reconnect ? isTransient(error) : error.code === "timeout";
    if (mayPollAgain) return error;
    throw error;
  }
}

/**
 * Caps the timeout of a polled command at `seconds`, so that it does not keep running on the host after the wait ends.
 */
function withTimeout(probe: Probe, seconds: number): Probe {
  if (probe.type === "script") return probe;
  return { ...probe, timeout: Math.min(probe.timeout ?? seconds, seconds) };
}

/** Returns the response, or a timeout error if the time limit expires or the run is interrupted first. */
async function withinSeconds(
  seconds: number,
  { login }: ReadOnlySession,
  response: Promise<CommandResponse>,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse | HostError> {
  const over = new AbortController();
  const timedOut = defaultPause(
    seconds * 1000,
    stopping ? AbortSignal.any([over.signal, stopping]) : over.signal,
  ).then(() => new HostError("timeout", login.host, `no response within ${seconds} s`));
  try {
    return await Promise.race([response, timedOut]);
  } finally {
    over.abort();
  }
}

/**
 * Checks whether an error is expected while a host boots. A booting host refuses connections, then refuses logins
 * (pam_nologin), and may drop accepted connections.
 */
const isTransient = ({ code }: HostError): boolean =>
  ["unreachable", "login_refused", "become_refused", "no_shell", "lost", "timeout"].includes(code);

const interruptedError = ({ login }: ReadOnlySession, { purpose }: WaitOperation): Diagnostic =>
  errorDiagnostic(
    "run-interrupted",
    "Run interrupted",
    `${login.host}: the run was interrupted while waiting for ${purpose}.`,
  );

const unmeetableConditionError = (
  { login }: ReadOnlySession,
  { purpose }: WaitOperation,
  { stderr }: CommandResponse,
): Diagnostic =>
  errorDiagnostic(
    "missing-wait-condition",
    "Wait condition cannot be met",
    `${login.host}: cannot wait for ${purpose}: ${stderr.toString("utf8").trim()}.`,
  );

/** The maximum number of lines that a message shows from the end of each output stream. */
const maxOutputLines = 10;

/**
 * Describes the last poll for a timeout message. Built-in queries explain the problem on standard error. For a user's
 * command, the exit status and both streams are shown.
 */
function describeLastResult(last: CommandResponse | HostError, isCommand: boolean): string {
  if (last instanceof HostError) return last.message;
  const text = (stream: Buffer) => {
    const lines = stream.toString("utf8").trim().split("\n");
    markOutput(lines.slice(-maxOutputLines).join("\n"));
    return (lines.length > maxOutputLines ? ["…", ...lines.slice(-maxOutputLines)] : lines).join("\n  ");
  };
  if (!isCommand) return text(last.stderr);
  const streams: readonly (readonly [string, string])[] = [
    ["Standard output", text(last.stdout)],
    ["Standard error", text(last.stderr)],
  ];
  const reported = streams.flatMap(([name, shown]) => (shown === "" ? [] : [`\n${name}:\n  ${shown}`]));
  return `exit status ${last.status}${reported.length === 0 ? ", no output" : reported.join("")}`;
}

function timeoutError(
  { login }: ReadOnlySession,
  { purpose, timeout, advice, probe }: WaitOperation,
  last: CommandResponse | HostError,
) {
  const reported = describeLastResult(last, probe.type === "command");
  const detail = [`${login.host}: timed out after ${timeout} s waiting for ${purpose}.`];
  if (reported !== "") detail.push(`Last result: ${reported}`);
  if (advice !== undefined) detail.push(advice);
  return errorDiagnostic("wait-timeout", "Timed out waiting for a condition", detail.join("\n"));
}
