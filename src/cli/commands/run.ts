/** @module Implements `conn3x run -- COMMAND`, which runs an ad hoc command on the hosts. */

import { setMaxListeners } from "node:events";
import { frozenHostWarning } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { TargetHost } from "../../engine/index.ts";
import { assignBatches, findStopReason, parseHostCount } from "../../host/rollout/host-batches.ts";
import { parseFreeze, printFreeze } from "../../host/shell/freeze-file.ts";
import { formatLogLine, type RunCommandRequest, type Session } from "../../host/ssh/index.ts";
import { type AdHocOption, type BatchOption, splitBatchSizes } from "../ad-hoc/ad-hoc-options.ts";
import { type HostRunner, type HostTask, withHostRunner } from "../ad-hoc/host-runner.ts";
import { LiveOutput, maxHeldBytes } from "../ad-hoc/live-output.ts";
import { readCommandInput } from "../ad-hoc/read-command-input.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, ParsedOptions } from "../command-line/option.ts";
import { adHocStep, recordAdHocCommand } from "../history/record-ad-hoc-command.ts";
import { type HostOutput, hostOutputJson, hostOutputText } from "../render/host-output.ts";

type RunContext = CommandContext<AdHocOption | BatchOption | BooleanOptionSpec<"stdin">>;

/** Runs a command on the selected hosts in parallel. The exit code is 1 if the command fails on any host. */
export async function runRun(context: RunContext): Promise<ExitCode> {
  const { terminal, options } = context;
  const { input, problem } = await readCommandInput(options.flag("stdin"));
  const result = await withHostRunner(context, async (runner) => {
    if (problem !== undefined) runner.report([problem]);
    return problem?.severity === "error" ? [] : runInBatches(context, runner, input);
  });
  const { value: outputs = [], diagnostics, failed } = result;
  if (options.flag("json")) terminal.json(`${hostOutputJson(outputs, diagnostics)}\n`);
  return failed || outputs.some(hasFailed) ? 1 : 0;
}

const hasFailed = ({ status, skipped }: HostOutput): boolean => status !== 0 && !skipped;

/** Returns the output of each host, in the order in which the configuration lists the hosts. */
async function runInBatches(
  context: RunContext,
  runner: HostRunner,
  stdin: Buffer | undefined,
): Promise<readonly HostOutput[]> {
  const { terminal, options, args } = context;
  const { attribution, hosts, signal, forEach, report } = runner;
  runner.enter("running");
  // The command on each host listens to the signal.
  setMaxListeners(0, signal);
  const isJson = options.flag("json");
  const outputs = new Map(hosts.map((target) => [target, createEmptyOutput(target)]));
  const recording = await recordAdHocCommand(context, runner, () => [...outputs.values()]);
  const print = (text: string): void => {
    if (!isJson) terminal.out(text);
  };
  const pending = new Set(hosts);
  const finish = (target: TargetHost, outcome: Partial<HostOutput> | undefined): void => {
    pending.delete(target);
    outputs.set(target, { ...outputs.get(target)!, ...outcome });
    recording.update();
    print(hostOutputText(outputs.get(target)!, terminal.colors));
    if (!isJson) outputs.set(target, { ...outputs.get(target)!, ...noOutput });
  };
  const task: HostTask = {
    async run(target, session) {
      session.logWithNextChange?.(formatLogLine(attribution, { action: "apply", step: adHocStep }));
      const reading = session.query(printFreeze, { purpose: "check for a freeze" }).catch(() => undefined);
      const startedAt = performance.now();
      const request = { script: args.join(" "), signal, ...(stdin && { stdin }) };
      const { status, stdout, stderr } = await (isJson
        ? session.run(request)
        : runWithLiveOutput(session, request, new LiveOutput(target.host, terminal)));
      const duration = Math.round(performance.now() - startedAt);
      const freeze = parseFreeze((await reading)?.stdout.toString("utf8") ?? "");
      if (freeze !== undefined) report([{ ...frozenHostWarning(target.host, freeze), host: target.host }]);
      outputs.set(target, { ...createEmptyOutput(target), status, stdout, stderr, duration });
    },
    finished: finish,
  };
  const { batches, maxFailures } = planBatches(options, hosts);
  let failures = 0;
  for (const [index, batch] of batches.entries()) {
    if (signal.aborted) break;
    if (findStopReason(index, failures, maxFailures) !== undefined) {
      const remaining = batches.slice(index).flat();
      for (const target of remaining) finish(target, { cancelled: true });
      report([tooManyFailuresError(failures, maxFailures, remaining)]);
      break;
    }
    if (batches.length > 1) print(`${terminal.colors.bold(`Batch ${index + 1} of ${batches.length}`)}\n`);
    await forEach(batch, task);
    failures += batch.filter((target) => hasFailed(outputs.get(target)!)).length;
  }
  // Only an interrupt leaves hosts pending.
  for (const target of pending) finish(target, undefined);
  await recording.finish([...outputs.values()].some(hasFailed));
  return [...outputs.values()];
}

/** Runs a command, and returns its result without the output that has been printed already. */
async function runWithLiveOutput(session: Session, request: RunCommandRequest, live: LiveOutput) {
  const limits = { truncatesOutput: true, maxStreamBytes: 2 * maxHeldBytes };
  const result = await session.run({ ...request, ...limits, onChunk: live.write }).catch((error: unknown) => {
    live.end(false);
    throw error;
  });
  live.end(true);
  return live.isStreaming ? { ...result, ...noOutput } : result;
}

/** Splits the hosts into batches. The defaults are those of a `rollout` block, if either option is given. */
function planBatches(options: ParsedOptions<BatchOption>, hosts: readonly TargetHost[]) {
  const [batch, maxFailures] = [options.value("batch"), options.value("max-failures")];
  const sizes = (batch ?? maxFailures) === undefined ? [] : splitBatchSizes(batch ?? "1");
  const batchOf = assignBatches(
    hosts,
    sizes.map((size) => parseHostCount(size, hosts.length, 1)!),
  );
  return {
    batches: [...Map.groupBy(hosts, (target) => batchOf.get(target)).values()],
    maxFailures: parseHostCount(maxFailures ?? 0, hosts.length, 0)!,
  };
}

function tooManyFailuresError(
  failures: number,
  allowed: number,
  remaining: readonly TargetHost[],
): Diagnostic {
  const count = (hosts: number): string => (hosts === 1 ? "1 host" : `${hosts} hosts`);
  return errorDiagnostic(
    "too-many-failed-hosts",
    "Too many hosts failed",
    `The command failed on ${count(failures)}, and -max-failures allows ${allowed}. It was not run on the remaining ${count(remaining.length)}. Fix the cause and select these hosts with -limit, or increase -max-failures.`,
  );
}

const noOutput = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };

const createEmptyOutput = ({ circuit, host }: TargetHost): HostOutput => ({
  circuit,
  host,
  status: undefined,
  ...noOutput,
});
