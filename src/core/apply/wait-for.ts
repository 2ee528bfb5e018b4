/** @module Waits for a condition on a host by polling, so that a wait can survive a lost connection or a reboot. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import type { CommandResponse, Probe, WaitOperation } from "../../resources/framework/operation.ts";
import { pause as standardPause } from "../concurrency.ts";
import { Failure } from "../context.ts";
import { askHost, writtenUnless } from "../hosts/ask-host.ts";

/**
 * The timeout, in seconds, of one poll while a host may be rebooting. A connection to a host that has gone down hangs
 * without an error.
 */
const longestAnswer = 20;

export interface Waiting {
  /** The signal that is aborted when the run is interrupted. It ends every wait except a wait for a rebooting host. */
  readonly stopping?: AbortSignal;
  /** The delay function, which tests replace. */
  readonly pause?: typeof standardPause;
  /** Whether to omit the last result from messages because it may be sensitive. Defaults to false. */
  readonly isQuiet?: boolean;
}

/**
 * Polls a host until the operation's query succeeds.
 * @returns the successful response
 * @throws Failure on a timeout, or on an interrupt unless the operation has `reconnect` set
 * @throws HostError if the host cannot be queried, except for transient errors with `reconnect`
 */
export async function waitFor(
  session: Session,
  operation: WaitOperation,
  { isQuiet = false, pause = standardPause, ...waiting }: Waiting,
): Promise<CommandResponse> {
  // Ignore interrupts during a reboot. If its completion were not recorded, the next run would reboot the host again.
  const stopping = operation.reconnect ? undefined : waiting.stopping;
  const deadline = performance.now() + operation.timeout * 1000;
  for (let isLast = false; ; ) {
    const answer = await ask(session, operation, deadline, isQuiet, stopping);
    if (!(answer instanceof HostError)) {
      if (answer.status === 0) return answer;
      if (answer.status === operation.fatalStatus) throw new Failure(inVain(session, operation, answer));
    }
    if (stopping?.aborted) throw new Failure(stopped(session, operation));
    const left = deadline - performance.now();
    if (isLast || left <= 0) throw new Failure(tooLong(session, operation, isQuiet ? undefined : answer));
    // The last poll happens at the deadline, even if the interval is longer than the remaining time.
    isLast = left <= operation.interval * 1000;
    await pause(isLast ? left : operation.interval * 1000, stopping);
    if (stopping?.aborted) throw new Failure(stopped(session, operation));
  }
}

/**
 * Sends the query of a wait operation once, and abandons it at the deadline if it hangs.
 * @returns the response, or the error if the failure may be transient
 */
async function ask(
  session: Session,
  { question, purpose, reconnect = false }: WaitOperation,
  deadline: number,
  isQuiet: boolean,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse | HostError> {
  if (reconnect) await session.reset();
  const left = Math.max(1, Math.ceil((deadline - performance.now()) / 1000));
  const limit = reconnect ? Math.min(left, longestAnswer) : left;
  try {
    const written = writtenUnless(isQuiet, `wait for ${purpose}`);
    const answer = askHost(session, limited(question, limit), { written, stopping });
    return await withinSeconds(limit, session, answer, stopping);
  } catch (error) {
    if (error instanceof HostError && (reconnect ? mayPass(error) : error.code === "timeout")) return error;
    throw error;
  }
}

/** Limits the timeout of a query, so that the host terminates a user's command when the wait ends. */
function limited(question: Probe, seconds: number): Probe {
  if (question.type === "script") return question;
  return { ...question, timeout: Math.min(question.timeout ?? seconds, seconds) };
}

/** Returns the response, or a timeout error if the time limit expires or the run is interrupted first. */
async function withinSeconds(
  seconds: number,
  { login }: Session,
  answer: Promise<CommandResponse>,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse | HostError> {
  const over = new AbortController();
  const none = standardPause(
    seconds * 1000,
    stopping ? AbortSignal.any([over.signal, stopping]) : over.signal,
  ).then(() => new HostError("timeout", login.host, `no response within ${seconds} s`));
  try {
    return await Promise.race([answer, none]);
  } finally {
    over.abort();
  }
}

/**
 * Checks whether an error is expected while a host boots. A booting host refuses connections, then refuses logins
 * (pam_nologin), and may drop accepted connections.
 */
const mayPass = ({ code }: HostError): boolean =>
  ["unreachable", "login_refused", "become_refused", "no_shell", "lost", "timeout"].includes(code);

const stopped = ({ login }: Session, { purpose }: WaitOperation): Diagnostic =>
  errorDiagnostic(
    "run-interrupted",
    "Run interrupted",
    `${login.host}: the run was interrupted while waiting for ${purpose}.`,
  );

const inVain = ({ login }: Session, { purpose }: WaitOperation, { stderr }: CommandResponse): Diagnostic =>
  errorDiagnostic(
    "missing-wait-condition",
    "Wait condition cannot be met",
    `${login.host}: cannot wait for ${purpose}: ${stderr.toString("utf8").trim()}.`,
  );

/** The maximum number of lines that a message shows from the end of each output stream. */
const linesShown = 10;

/**
 * Describes the last poll for a timeout message. Built-in queries explain the problem on standard error. For a user's
 * command, the exit status and both streams are shown.
 */
function lastSeen(last: CommandResponse | HostError | undefined, isCommand: boolean): string {
  if (last === undefined) return "";
  if (last instanceof HostError) return last.message;
  const text = (stream: Buffer) => {
    const lines = stream.toString("utf8").trim().split("\n");
    return (lines.length > linesShown ? ["…", ...lines.slice(-linesShown)] : lines).join("\n  ");
  };
  if (!isCommand) return text(last.stderr);
  const streams: readonly (readonly [string, string])[] = [
    ["Standard output", text(last.stdout)],
    ["Standard error", text(last.stderr)],
  ];
  const reported = streams.flatMap(([name, shown]) => (shown === "" ? [] : [`\n${name}:\n  ${shown}`]));
  return `exit status ${last.status}${reported.length === 0 ? ", no output" : reported.join("")}`;
}

function tooLong(
  { login }: Session,
  { purpose, timeout, advice, question }: WaitOperation,
  last: CommandResponse | HostError | undefined,
) {
  const reported = lastSeen(last, question.type === "command");
  return errorDiagnostic(
    "wait-timeout",
    "Timed out waiting for a condition",
    [
      `${login.host}: timed out after ${timeout} s waiting for ${purpose}.`,
      ...(reported === "" ? [] : [`Last result: ${reported}`]),
      ...(advice === undefined ? [] : [advice]),
    ].join("\n"),
  );
}
