/** @module Runs a step's operations, such as file uploads and scripts, on a host in order. */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import type { LineMask } from "../../diagnostics/program-output.ts";
import { lines, type Script } from "../../host/shell/script.ts";
import {
  PipelineAbortedError,
  type ReadOnlySession,
  type RequestPipeline,
  type RunCommandRequest,
  type UploadListener,
} from "../../host/ssh/index.ts";
import type {
  CommandOperation,
  CommandResponse,
  Operation,
  ScriptOperation,
} from "../../resources/framework/operation.ts";
import { unwrapSettled } from "../concurrency.ts";
import { type PendingCopies, withPendingCopy } from "../copies/pending-copies.ts";
import { applyWithRollback } from "../guards/apply-with-rollback.ts";
import { renewLogins } from "../guards/reconnect-after-user-change.ts";
import {
  formatOutputTail,
  formatStreams,
  getScriptOutput,
  operationFailure,
} from "../hosts/operation-failure.ts";
import { logOptions } from "../hosts/query-host.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { HostWriter } from "./host-writer.ts";
import { concurrentGroups, groupIntoRequests, isConcurrent, isPipelined } from "./operation-groups.ts";
import { mayStillBeRunning, type OperationProgress } from "./partial-failure.ts";
import { inlineSmallFiles, openPipeline } from "./pipeline-operations.ts";
import { type OperationPipelineOptions, type PutFileOptions, putFile, putNewFiles } from "./put-file.ts";
import { createUploadTracker } from "./upload-progress.ts";
import { findTreeUpload, uploadTree } from "./upload-tree.ts";
import { isOrderedWait, waitFor, waitForAll } from "./wait-for.ts";
import { type OutputListeners, type OutputWatchOptions, watchOutput } from "./watch-output.ts";

/** The options and progress counters for running the operations of one step. */
export interface OperationRunState extends OperationProgress, PutFileOptions, OutputWatchOptions {
  /** The signal that is aborted when the run is interrupted, which ends any wait operation. */
  readonly stopping?: AbortSignal;
  /** Receives warnings from operations that otherwise succeed, and the script that has printed the warning, if any. */
  readonly note?: (warning: Diagnostic, cause?: Operation) => void;
  /** A stable name for the resource instance, used to detect commands that an earlier run left running. */
  readonly instance?: string | undefined;
  /** Receives the progress of the step's uploads, at most once per second. */
  readonly onUpload?: UploadListener | undefined;
  /** The copies that the operations must make before they destroy a file. */
  pendingCopies?: PendingCopies | undefined;
}

/**
 * Runs operations on a host in order, and stops at the first failure.
 * @param progress is updated as operations complete, so that the caller can determine after a failure whether the host
 *   was changed
 * @param onLastQueued is called once the last operation is queued in the host's persistent shell. That shell runs
 *   requests in order, so the caller can send its next query to the given session without waiting.
 * @returns one response for each operation. Operations without output return an empty successful response.
 * @throws InstanceFailure if an operation is refused or fails on the host
 * @throws HostError if the connection or the host fails
 */
export async function performOperations(
  session: HostWriter,
  operations: readonly Operation[],
  progress: OperationRunState,
  onLastQueued?: (session: ReadOnlySession) => void,
): Promise<readonly CommandResponse[]> {
  const tree = findTreeUpload(operations);
  if (tree === undefined) return performInGroups(session, operations, progress, onLastQueued);
  const before = await performInGroups(session, tree.before, progress);
  await performInGroups(session, await uploadTree(session, tree.parts, progress), progress);
  const after = await performOperations(session, tree.after, progress, onLastQueued);
  return [...before, ...tree.parts.map(() => emptySuccess), ...after];
}

async function performInGroups(
  session: HostWriter,
  operations: readonly Operation[],
  progress: OperationRunState,
  onLastQueued?: Parameters<typeof performOperations>[3],
): Promise<readonly CommandResponse[]> {
  const responses: CommandResponse[] = [];
  for (const group of concurrentGroups(operations)) {
    if (group.length > 1 && group.every(isOrderedWait)) {
      progress.beganWait = true;
      responses.push(...(await waitForAll(session.reader, group, progress)));
      progress.done += group.length;
      continue;
    }
    const onGroupQueued = responses.length + group.length === operations.length ? onLastQueued : undefined;
    const pipeline = isPipelined(group[0]) ? await openPipeline(session, group) : undefined;
    const ready = isConcurrent(group[0]) ? await inlineSmallFiles(group) : group;
    const isSentAtOnce = pipeline !== undefined || isConcurrent(group[0]);
    const parts = isSentAtOnce ? [ready] : group.map((one) => [one]);
    for (const part of parts) {
      const [sent] = queueOperations(session, [{ operations: part, progress }], pipeline?.next);
      if (pipeline) onGroupQueued?.(pipeline.reader);
      responses.push(...(await sent!));
    }
  }
  return responses;
}

/** The operations of one step, together with their progress counters. */
interface StepOperations {
  readonly operations: readonly Operation[];
  readonly progress: OperationRunState;
}

/**
 * Queues the operations of several steps without waiting for responses, and returns a promise of each step's responses.
 * @param pipeline if given, the operations are appended to this pipeline, and must have passed `prepareForPipeline`
 */
export function queueOperations(
  session: HostWriter,
  jobs: readonly StepOperations[],
  pipeline: RequestPipeline | undefined,
): readonly Promise<readonly CommandResponse[]>[] {
  const all = jobs.flatMap(({ operations, progress }) =>
    operations.map((operation) => ({ operation, progress })),
  );
  // Steps are only queued together if their content is embedded in scripts, so all uploads belong to one step.
  const trackUpload = createUploadTracker(jobs[0]?.progress ?? {});
  const sent = groupIntoRequests(all).flatMap((request): readonly Promise<CommandResponse | undefined>[] => {
    const link = pipeline?.();
    return "files" in request
      ? putNewFiles(session, request.files, link)
      : [performOne(session, request.operation, request.progress, { link, onUpload: trackUpload() })];
  });
  return jobs.map(({ operations, progress }) =>
    collectResponses(sent.splice(0, operations.length), progress),
  );
}

/**
 * Returns the responses of a step's operations. It waits for all of them even if one fails, so that the host is not
 * still being changed when the failure is reported.
 */
async function collectResponses(
  sent: readonly Promise<CommandResponse | undefined>[],
  progress: OperationRunState,
): Promise<readonly CommandResponse[]> {
  const results = await Promise.allSettled(sent);
  progress.done += results.filter(({ status }) => status === "fulfilled").length;
  return results.map((result) => unwrapSettled(result) ?? emptySuccess);
}

const emptySuccess: CommandResponse = { status: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };

async function performOne(
  session: HostWriter,
  operation: Operation,
  progress: OperationRunState,
  queueing: OperationPipelineOptions,
): Promise<CommandResponse | undefined> {
  const { stopping, hidesOutput = false, pendingCopies } = progress;
  switch (operation.do) {
    case "put":
      await withPendingCopy(session, pendingCopies, operation, (prelude) =>
        putFile(session, operation, progress, { ...queueing, prelude }),
      );
      return undefined;
    case "script": {
      const running = watchOutput(operation, progress, (listeners) =>
        withPendingCopy(session, pendingCopies, operation, (prelude) =>
          runScript(session, operation, hidesOutput, { ...queueing, prelude }, listeners),
        ),
      );
      const [outcome] = await Promise.allSettled([running]);
      const wasSkipped = outcome.status === "rejected" && outcome.reason instanceof PipelineAbortedError;
      if (!wasSkipped) progress.beganScript = true;
      if (operation.isCompound && !wasSkipped) progress.beganCompoundScript = true;
      return reportScriptWarnings(session, operation, progress, unwrapSettled(outcome));
    }
    case "command":
      progress.beganCommand = true;
      return watchOutput(operation, progress, (listeners) =>
        withPendingCopy(session, pendingCopies, operation, (prelude) =>
          runCommand(session, operation, progress, prelude, listeners),
        ),
      ).then((response) => reportScriptWarnings(session, operation, progress, response));
    case "ansible":
      throw new RangeError("Ansible must be the only operation of a step");
    case "wait":
      progress.beganWait = true;
      return waitFor(session.reader, operation, { hidesOutput, ...(stopping && { stopping }) });
    case "trial":
      await applyWithRollback(session, operation, progress.note, (script) =>
        withPendingCopy(session, pendingCopies, script, (prelude) =>
          runScript(session, script, hidesOutput, { prelude }),
        ),
      );
      return undefined;
    case "renew_logins":
      await renewLogins(session, operation, progress.note);
      return undefined;
    case "refuse":
      throw new InstanceFailure(
        withFailureCause(
          errorDiagnostic(operation.code, operation.summary, operation.detail),
          operation.failureCause,
        ),
      );
  }
}

/** Reports the standard error of a successful script as a warning, if the operation has `warns` set. */
function reportScriptWarnings(
  { login }: ReadOnlySession,
  operation: ScriptOperation | CommandOperation,
  { note }: OperationRunState,
  response: CommandResponse,
): CommandResponse {
  const errorOutput = response.stderr.toString("utf8").trim();
  const parts = operation.do === "script" ? operation.splitWarnings?.(errorOutput) : undefined;
  for (const [cause, output] of parts ?? [[operation, errorOutput] as const]) {
    if (cause.warns === undefined || output === "") continue;
    const maskLine = cause.do === "command" ? createLineMask(cause, response) : undefined;
    const detail = [`The output on ${login.host} was:`, ...formatOutputTail(output, maskLine)].join("\n");
    note?.(warningDiagnostic("command-warning", cause.warns, detail), cause);
  }
  return response;
}

async function runScript(
  session: HostWriter,
  operation: ScriptOperation,
  hidesOutput: boolean,
  { link, onUpload, prelude }: OperationPipelineOptions,
  listeners?: OutputListeners,
): Promise<CommandResponse> {
  const { purpose, advice, endsConnection } = operation;
  const script = prelude === undefined ? operation.script : lines([prelude, operation.script]);
  const request = toRunRequest(operation);
  try {
    const written = logOptions(hidesOutput, purpose);
    const response = await (request === undefined
      ? session.mutate(script, written, link)
      : session.run({
          ...request,
          script: script.text,
          written,
          link,
          onUpload,
          ...listeners,
        }));
    if (response.status !== 0) {
      throw operationFailure(
        session,
        { purpose, subject: operation.subject },
        response,
        formatOutputTail(getScriptOutput(response)),
        advice,
      );
    }
    return response;
  } catch (error) {
    if (endsConnection && mayStillBeRunning(error)) return emptySuccess;
    throw error;
  }
}

async function runCommand(
  session: HostWriter,
  operation: CommandOperation,
  progress: OperationRunState,
  prelude: Script | undefined,
  listeners: OutputListeners,
): Promise<CommandResponse> {
  const { hidesOutput = false, instance } = progress;
  const { purpose, subject, accept, shown } = operation;
  const written = { text: operation.written, output: shown, ...logOptions(hidesOutput, purpose) };
  const response = await session.run({
    ...toRunRequest(operation, instance)!,
    script: (prelude?.text ?? "") + operation.script,
    written,
    truncatesOutput: operation.truncatesOutput,
    ...listeners,
  });
  if (accept.includes(response.status)) return response;
  if (killedStatuses.includes(response.status)) progress.mayHaveWorked = true;
  const decode = (stream: Buffer): string => stream.toString("utf8").trim();
  const maskLine = createLineMask(operation, response);
  const output = formatStreams(decode(response.stdout), decode(response.stderr), maskLine);
  const hasStarted = response.cause !== "not-started";
  const advice = hasStarted && subject !== undefined ? shellStatusHints[response.status] : undefined;
  throw operationFailure(session, { purpose, subject, hasStarted }, response, output, advice);
}

/** Applies the command's own mask to one line, so that only the lines that it cannot mask are hidden. */
const createLineMask =
  ({ shown }: CommandOperation, { truncated }: CommandResponse): LineMask =>
  (line) =>
    shown(line, truncated);

/** The exit statuses after SIGHUP, SIGINT, SIGKILL and SIGTERM. */
const killedStatuses = [129, 130, 137, 143];

/**
 * Hints for the special exit statuses in sh(1p), such as 127 for "command not found". They are only hints, because any
 * line of a script can exit with these statuses.
 */
const shellStatusHints: Readonly<Record<number, string>> = {
  126: "Exit status 126 usually means that a program is not executable.",
  127: "Exit status 127 usually means that a program was not found. Check its name and PATH, or install it in an earlier step.",
};

/**
 * Builds the request for a command or slow script that needs a dedicated SSH channel. Returns undefined for all other
 * operations.
 */
export function toRunRequest(operation: Operation, instance?: string): RunCommandRequest | undefined {
  if (operation.do !== "command" && !(operation.do === "script" && operation.dedicatedChannel))
    return undefined;
  const { timeout, fallbackTimeout, work } = operation;
  const limit = {
    ...(timeout !== undefined && { timeout }),
    ...(fallbackTimeout !== undefined && { fallbackTimeout }),
  };
  if (operation.do === "command") {
    const { script, stdin } = operation;
    const input = stdin === undefined ? {} : { stdin };
    const run = `${script}\0${stdin?.toString("latin1") ?? ""}`;
    const own = work === undefined ? [run] : [];
    // Also track the command by instance name, so that a copy left running by an earlier run is detected even if the
    // script has been edited since.
    if (instance) own.push(`instance ${instance}`);
    return { script, ...input, ...limit, work: own, ...sharedWorkOption(work) };
  }
  const script = operation.script.text;
  // Scripts that end the connection, such as a reboot, are not tracked. A reboot kills all processes, so a copy from an
  // earlier run cannot still be running.
  if (operation.endsConnection) return { script, isBuiltIn: true, ...limit };
  return {
    script,
    isBuiltIn: true,
    ...limit,
    work: work === undefined ? [script] : [],
    ...sharedWorkOption(work),
  };
}

/**
 * Returns the `sharedWork` option, a host-wide key that prevents two Conn3x projects from running the same operation
 * concurrently.
 */
const sharedWorkOption = (work: string | undefined): Pick<RunCommandRequest, "sharedWork"> =>
  work === undefined ? {} : { sharedWork: [work] };
