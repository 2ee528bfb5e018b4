/** @module Runs operations on a host in order. */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import {
  createRequestPipeline,
  type RequestPipeline,
  type RunRequest,
  type Session,
} from "../../host/ssh/index.ts";
import type {
  CommandOperation,
  CommandResponse,
  Operation,
  ScriptOperation,
} from "../../resources/framework/operation.ts";
import { renewLogins } from "../access/renew-logins.ts";
import { runTrial } from "../access/trial.ts";
import { resultOf } from "../concurrency.ts";
import { Failure } from "../context.ts";
import { writtenUnless } from "../hosts/ask-host.ts";
import {
  isNotPermitted,
  notPermitted,
  type OperationFailure,
  operationError,
} from "../hosts/host-diagnostics.ts";
import { withSmallContents } from "../series/chain.ts";
import { concurrentGroups, isChained, isConcurrent, requestsOf } from "../series/operation-groups.ts";
import { type Done, mayGoOn } from "./host-safety.ts";
import { put, putNew, type Queueing } from "./put.ts";
import { waitFor } from "./wait-for.ts";

/** The options and progress counters for running the operations of one step. */
export interface Progress extends Done {
  /** The signal that is aborted when the run is interrupted, which ends any wait operation. */
  readonly stopping?: AbortSignal;
  /** Whether to omit the host's output from messages because it may be sensitive. Defaults to false. */
  readonly isQuiet?: boolean;
  /** Receives the warnings of operations that succeed. */
  readonly note?: Report;
  /** The name that identifies the instance across runs, if it is known. */
  readonly instance?: string | undefined;
}

/** The text that replaces sensitive output in messages. */
const notShown = "(output hidden because the configuration contains sensitive values)";

const shownUnless = (isQuiet: boolean, output: string): string =>
  isQuiet && output !== "" ? notShown : output;

/**
 * Runs operations on a host in order, and stops at the first failure.
 * @param progress is updated as operations complete, so that the caller can determine after a failure whether the host
 *   was changed
 * @param onLastQueued is called when the last operation is queued in the fact shell. Later queries run after that
 *   operation, so the caller can send them without waiting for its response.
 * @returns one response for each operation; operations without output return an empty successful response
 * @throws Failure if an operation is refused or fails on the host
 * @throws HostError if the connection or the host fails
 */
export async function perform(
  session: Session,
  operations: readonly Operation[],
  progress: Progress,
  onLastQueued?: () => void,
): Promise<readonly CommandResponse[]> {
  const answers: CommandResponse[] = [];
  for (const group of concurrentGroups(operations)) {
    const onQueued =
      group.length === 1 && answers.length === operations.length - 1 ? onLastQueued : undefined;
    const chain = isChained(group[0]) ? createRequestPipeline() : undefined;
    const ready = isConcurrent(group[0]) ? await withSmallContents(group) : group;
    const [sent] = performAtOnce(session, [{ operations: ready, progress }], chain, onQueued);
    answers.push(...(await sent!));
  }
  return answers;
}

/** The operations of one step, together with their progress counters. */
interface Job {
  readonly operations: readonly Operation[];
  readonly progress: Progress;
}

/**
 * Queues the operations of several steps without waiting for responses, and returns a promise of each step's responses.
 * @param pipeline if given, the operations are appended to this pipeline, and must have passed `prepareForPipeline`
 */
export function performAtOnce(
  session: Session,
  jobs: readonly Job[],
  chain: RequestPipeline | undefined,
  onQueued?: () => void,
): readonly Promise<readonly CommandResponse[]>[] {
  const all = jobs.flatMap(({ operations, progress }) =>
    operations.map((operation) => ({ operation, progress })),
  );
  const sent = requestsOf(all).flatMap((request): readonly Promise<CommandResponse | undefined>[] => {
    const link = chain?.();
    return "files" in request
      ? putNew(session, request.files, link)
      : [performOne(session, request.operation, request.progress, { onQueued, link })];
  });
  return jobs.map(({ operations, progress }) => allAnswers(sent.splice(0, operations.length), progress));
}

/**
 * Returns the responses of a step's operations. It waits for all of them, so that no write is still in progress when a
 * failure is reported.
 */
async function allAnswers(
  sent: readonly Promise<CommandResponse | undefined>[],
  progress: Progress,
): Promise<readonly CommandResponse[]> {
  const results = await Promise.allSettled(sent);
  progress.done += results.filter(({ status }) => status === "fulfilled").length;
  return results.map((result) => resultOf(result) ?? success);
}

const success: CommandResponse = { status: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };

async function performOne(
  session: Session,
  operation: Operation,
  progress: Progress,
  queueing: Queueing,
): Promise<CommandResponse | undefined> {
  const { stopping, isQuiet = false, instance } = progress;
  switch (operation.do) {
    case "put":
      await put(session, operation, isQuiet, queueing);
      return undefined;
    case "script":
      return noting(session, operation, progress, await runScript(session, operation, isQuiet, queueing));
    case "command":
      progress.beganCommand = true;
      return runCommand(session, operation, isQuiet, instance);
    case "wait":
      return waitFor(session, operation, { isQuiet, ...(stopping && { stopping }) });
    case "trial":
      await runTrial(session, operation, progress.note, (script) => runScript(session, script, isQuiet, {}));
      return undefined;
    case "renew_logins":
      await renewLogins(session, operation, progress.note);
      return undefined;
    case "refuse":
      throw new Failure(
        withFailureCause(
          errorDiagnostic(operation.code, operation.summary, operation.detail),
          operation.failureCause,
        ),
      );
  }
}

/** Reports the standard error of a successful script as a warning, if the operation has `warns` set. */
function noting(
  { login }: Session,
  { warns }: ScriptOperation,
  { note, isQuiet = false }: Progress,
  answer: CommandResponse,
): CommandResponse {
  const complaint = answer.stderr.toString("utf8").trim();
  if (warns !== undefined && complaint !== "") {
    const reported = shownLines(shownUnless(isQuiet, complaint));
    note?.(
      warningDiagnostic(
        "command-warning",
        warns,
        [`The output on ${login.host} was:`, ...reported].join("\n"),
      ),
    );
  }
  return answer;
}

async function runScript(
  session: Session,
  operation: ScriptOperation,
  isQuiet: boolean,
  { onQueued, link }: Queueing,
): Promise<CommandResponse> {
  const { script, purpose, advice, endsConnection } = operation;
  const request = requestOf(operation);
  try {
    const written = writtenUnless(isQuiet, purpose);
    const work =
      request === undefined ? session.act(script, written, link) : session.run({ ...request, written });
    if (request === undefined) onQueued?.();
    const answer = await work;
    if (answer.status !== 0) {
      throw failed(
        session,
        { purpose, subject: operation.subject },
        outcomeOf(answer, isQuiet),
        shownLines(shownUnless(isQuiet, reported(answer))),
        advice,
      );
    }
    return answer;
  } catch (error) {
    if (endsConnection && mayGoOn(error)) return success;
    throw error;
  }
}

async function runCommand(
  session: Session,
  operation: CommandOperation,
  isQuiet: boolean,
  instance: string | undefined,
): Promise<CommandResponse> {
  const { purpose, subject, accept, shown } = operation;
  const written = { text: operation.written, output: shown, ...writtenUnless(isQuiet, purpose) };
  const answer = await session.run({ ...requestOf(operation, instance)!, written });
  if (accept.includes(answer.status)) return answer;
  const [stdout = "", stderr = ""] = [answer.stdout, answer.stderr].map((stream) =>
    shownUnless(isQuiet, shown(stream.toString("utf8").trim())),
  );
  const output = bothStreams(stdout, stderr);
  const hasStarted = answer.cause !== "not-started";
  const advice = hasStarted && subject !== undefined ? shellStatusHints[answer.status] : undefined;
  throw failed(session, { purpose, subject, hasStarted }, outcomeOf(answer, isQuiet), output, advice);
}

/**
 * Hints for the exit statuses that sh(1p) defines. They do not prove that a command never started, because any line of
 * a script can cause them.
 */
const shellStatusHints: Readonly<Record<number, string>> = {
  126: "Exit status 126 usually means that a program is not executable.",
  127: "Exit status 127 usually means that a program was not found. Check its name and PATH, or install it in an earlier step.",
};

/**
 * Formats both output streams of a failed command. Either may contain the cause, so a warning on standard error must
 * not hide a failed test on standard output.
 */
function bothStreams(stdout: string, stderr: string): readonly string[] {
  if (stdout === "" || stderr === "" || stdout === stderr) return shownLines(stderr || stdout);
  return ["Standard output:", ...shownLines(stdout), "Standard error:", ...shownLines(stderr)];
}

/** Returns the request that runs an operation on a separate channel, or undefined if the operation does not use one. */
export function requestOf(operation: Operation, instance?: string): RunRequest | undefined {
  if (operation.do !== "command" && !(operation.do === "script" && operation.own)) return undefined;
  const { timeout, work } = operation;
  const limit = timeout === undefined ? {} : { timeout };
  if (operation.do === "command") {
    const { script, stdin } = operation;
    const input = stdin === undefined ? {} : { stdin };
    const run = `${script}\0${stdin?.toString("latin1") ?? ""}`;
    // The instance name still identifies a running command if its script has been edited since it started.
    const own = [...(work === undefined ? [run] : []), ...(instance ? [`instance ${instance}`] : [])];
    return { script, ...input, ...limit, work: own, ...sharedOf(work) };
  }
  const script = operation.script.text;
  // A reboot terminates all earlier commands, so it does not need to be tracked.
  if (operation.endsConnection) return { script, ours: true, ...limit };
  return { script, ours: true, ...limit, work: work === undefined ? [script] : [], ...sharedOf(work) };
}

/**
 * Returns the `sharedWork` option for a named operation. The name identifies the operation on the host across all
 * projects.
 */
const sharedOf = (work: string | undefined): Pick<RunRequest, "sharedWork"> =>
  work === undefined ? {} : { sharedWork: [work] };

/** Returns the standard error of a built-in script, or its standard output if standard error is empty. */
function reported({ stdout, stderr }: CommandResponse): string {
  const complaint = stderr.toString("utf8").trim();
  return complaint === "" ? stdout.toString("utf8").trim() : complaint;
}

/**
 * The maximum number of output lines in a message. The last lines are shown because they usually contain the cause of a
 * failure.
 */
const linesShown = 20;

/** Returns the last lines of a command's output, indented for use in a message. */
function shownLines(output: string): readonly string[] {
  const lines = output === "" ? [] : output.split("\n");
  const shown =
    lines.length > linesShown
      ? [
          `… (${lines.length - linesShown} earlier lines omitted; use -v to show them)`,
          ...lines.slice(-linesShown),
        ]
      : lines;
  return shown.map((line) => `  ${line}`);
}

/**
 * Returns the exit status and the cause of a failure. If the output is hidden, the cause is omitted so that no advice
 * reveals it.
 */
const outcomeOf = ({ status, cause }: CommandResponse, isQuiet: boolean) => ({
  status,
  cause: isQuiet ? undefined : cause,
});

function failed(
  { login }: Session,
  operation: Pick<OperationFailure, "purpose" | "subject" | "hasStarted">,
  { status, cause }: ReturnType<typeof outcomeOf>,
  shown: readonly string[],
  advice: string | undefined,
): Failure {
  const hints = [
    ...(advice === undefined ? [] : [advice]),
    ...(shown.some(isNotPermitted) ? [notPermitted] : []),
  ];
  const error = operationError({ host: login.host, ...operation, status, output: shown, advice: hints });
  return new Failure(withFailureCause(error, cause));
}
