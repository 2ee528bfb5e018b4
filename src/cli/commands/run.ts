/** @module Implements `conn3x run -- COMMAND`, which runs an ad hoc command on the hosts. */

import { createProvider, hostError } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { selectHosts, type TargetHost } from "../../engine/index.ts";
import { createSessionPool, HostError, type SessionPool } from "../../host/ssh/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  BooleanOptionSpec,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "../command-line/option.ts";
import type { HostConnectionOption } from "../command-line/shared-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { type HostOutput, hostOutputJson, hostOutputText } from "../render/host-output.ts";
import { createWarningHandler, preparePoolOptions } from "../ssh-sessions.ts";
import { concealVariables } from "../terminal/host-log.ts";
import { listenForInterrupts } from "../terminal/interrupts.ts";

type AdHocCommandOption =
  | HostConnectionOption
  | RepeatableOptionSpec<"circuit" | "limit">
  | SingleValueOptionSpec<"parallelism">
  | BooleanOptionSpec<"json">;

/** Runs a command on the selected hosts in parallel. The exit code is 1 if the command fails on any host. */
export async function runRun(context: CommandContext<AdHocCommandOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const json = options.flag("json");
  const reported: Diagnostic[] = [];
  const report = (found: readonly Diagnostic[]): void => {
    reported.push(...found);
    if (!json) terminal.report(found);
  };
  const relay = (output: HostOutput): void => {
    if (!json) terminal.out(hostOutputText(output, terminal.colors));
  };
  const { outputs, stopped } = await runOnHosts(context, { report, relay: relay });
  if (json) terminal.json(`${hostOutputJson(outputs, reported)}\n`);
  const failed =
    stopped || hasErrors(reported) || outputs.some(({ status, skipped }) => status !== 0 && !skipped);
  return failed ? 1 : 0;
}

interface HostOutputHandlers {
  report(found: readonly Diagnostic[]): void;
  /** Receives the output of a host as soon as that host has finished. */
  relay(output: HostOutput): void;
}

interface AdHocCommandResults {
  /** The output of each host, in the order in which the configuration lists the hosts. */
  readonly outputs: readonly HostOutput[];
  /** Whether the run was interrupted. */
  readonly stopped: boolean;
}

async function runOnHosts(
  context: CommandContext<AdHocCommandOption>,
  { report, relay }: HostOutputHandlers,
): Promise<AdHocCommandResults> {
  const { terminal, options, args } = context;
  const nothing: AdHocCommandResults = { outputs: [], stopped: false };
  const { configuration, variables, diagnostics } = await readConfiguration(options);
  const opened = await preparePoolOptions(context, { configuration, variables }, report);
  if ("problem" in opened) {
    report([opened.problem]);
    return nothing;
  }
  const sessions = createSessionPool({ ...createWarningHandler(report), ...opened.pool });
  concealVariables(sessions, configuration, variables);
  const provider = createProvider({ sessions });
  const selection = { circuits: options.list("circuit"), limits: options.list("limit") };
  const { hosts, diagnostics: hostProblems } = hasErrors(diagnostics)
    ? { hosts: [], diagnostics: [] }
    : selectHosts({ configuration, provider, variables }, selection);
  const all = [...diagnostics, ...hostProblems];
  report(all);
  if (hasErrors(all)) return nothing;

  const interrupts = listenForInterrupts(terminal, () => sessions.close());
  interrupts.enter("acting");
  const outputs = hosts.map(createEmptyOutput);
  const waiting = [...hosts.entries()];
  const worker = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      if (interrupts.signal.aborted) return;
      const [position, host] = next;
      outputs[position] = await runOnHost(host, args.join(" "), sessions, { report, relay: relay });
    }
  };
  const parallelism = Number(options.value("parallelism") ?? 64);
  try {
    await Promise.all(Array.from({ length: Math.min(parallelism, hosts.length) }, worker));
  } finally {
    interrupts.close();
    await sessions.close();
  }
  return { outputs, stopped: interrupts.signal.aborted };
}

const createEmptyOutput = ({ circuit, host }: TargetHost): HostOutput => ({
  circuit,
  host,
  status: undefined,
  stdout: Buffer.alloc(0),
  stderr: Buffer.alloc(0),
});

const unknownLoginError = (host: string): HostError =>
  new HostError(
    "login_settings",
    host,
    `the login settings of ${host} are not known yet`,
    'They depend on a value that is known only after an apply. Run "conn3x apply" first.',
  );

async function runOnHost(
  target: TargetHost,
  script: string,
  sessions: SessionPool,
  { report, relay }: HostOutputHandlers,
): Promise<HostOutput> {
  try {
    if (!("login" in target)) throw unknownLoginError(target.host);
    const { status, stdout, stderr } = await sessions
      .session({ ...target.login, host: target.host })
      .run({ script });
    const output = { ...createEmptyOutput(target), status, stdout, stderr };
    relay(output);
    return output;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    if (error.code === "unreachable" && "login" in target && target.isOptional) {
      const skipped = { ...createEmptyOutput(target), skipped: true };
      relay(skipped);
      return skipped;
    }
    const output = { ...createEmptyOutput(target), mayHaveBegun: error.started };
    relay(output);
    const problem = hostError(error, true);
    report([
      { ...problem, detail: sessions.maskLogins?.(problem.detail) ?? problem.detail, host: target.host },
    ]);
    return output;
  }
}
