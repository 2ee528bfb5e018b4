/** @module Selects the hosts of a command such as `conn3x run`, and runs a task on them with bounded concurrency. */

import { createProvider, hostError } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { type Project, type SelectedHosts, selectHosts, type TargetHost } from "../../engine/index.ts";
import {
  createSessionPool,
  HostError,
  type RunAttribution,
  type Session,
  type SessionPool,
} from "../../host/ssh/index.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import type { CommandContext } from "../command.ts";
import type { HostConnectionOption } from "../command-line/shared-options.ts";
import { createWarningHandler, preparePoolOptions } from "../ssh-sessions.ts";
import { concealVariables } from "../terminal/host-log.ts";
import { type InterruptController, listenForInterrupts } from "../terminal/interrupts.ts";
import type { AdHocOption } from "./ad-hoc-options.ts";
import { readBecomeOption, withBecome } from "./become-option.ts";
import { type HostSource, readHostSelection, readHostSource, withoutGeneratedSource } from "./host-source.ts";
import { hasCommandLineHosts } from "./host-source-options.ts";

/** The reason why a task did not finish on a host. */
export type HostFailure =
  /** The host is unreachable and has `on_unreachable = "skip"`. */
  { readonly skipped: true } | { readonly skipped: false; readonly mayHaveBegun: boolean };

/** The work to do on each host. */
export interface HostTask {
  /** Does the work. It may reject with a `HostError`, which the runner reports. */
  run(target: TargetHost, session: Session): Promise<void>;
  /** Called when the work on a host has ended, before its error is reported. `failure` is undefined if `run` resolved. */
  finished(target: TargetHost, failure: HostFailure | undefined): void;
}

export interface HostRunner {
  readonly project: Pick<Project, "configuration" | "variables" | "statePath">;
  readonly attribution: RunAttribution;
  readonly sessions: SessionPool;
  /** The hosts that `-circuit` and `-limit` select, in configuration order. */
  readonly hosts: readonly TargetHost[];
  readonly definitions: SelectedHosts["definitions"];
  /** Aborted by the first Ctrl-C. No further host is started after that. */
  readonly signal: AbortSignal;
  /** Selects the messages that Ctrl-C prints. The initial phase is `acting`. */
  readonly enter: InterruptController["enter"];
  /** Runs a task on some of the hosts, on at most `-parallelism` hosts at a time. */
  forEach(hosts: readonly TargetHost[], task: HostTask): Promise<void>;
  /** Prints diagnostics, or collects them for the JSON document if `-json` is set. */
  report(diagnostics: readonly Diagnostic[]): void;
}

export interface HostRunResult<T> {
  /** The result of the callback, or undefined if an error prevented the selection of hosts. */
  readonly value: T | undefined;
  readonly diagnostics: readonly Diagnostic[];
  /** Whether an error was reported or the user interrupted the command. */
  readonly failed: boolean;
}

/** The requirements of a command. */
interface HostRequirements {
  /** Whether the command connects to the hosts, so that their login secrets are required. Defaults to true. */
  readonly needsLogins?: boolean;
  /** Whether the hosts of `-host` and `-inventory` use sudo by default. Configured hosts keep their own settings. */
  readonly needsRoot?: boolean;
}

/** Selects the hosts from the configuration or the command line, and calls `callback`. The connections are closed afterwards. */
export async function withHostRunner<T>(
  context: CommandContext<AdHocOption>,
  callback: (runner: HostRunner) => Promise<T>,
  { needsLogins = true, needsRoot = false }: HostRequirements = {},
): Promise<HostRunResult<T>> {
  const { options } = context;
  const selection = { ...readHostSelection(options), limits: options.list("limit"), needsLogins };
  const read = await readHostSource(options);
  // The hosts of -host have no become settings, so a password would have no other use.
  const hasPassword = options.flag("ask-become-pass") && options.list("host").length > 0;
  const becomesByDefault = hasPassword || (needsRoot && hasCommandLineHosts(options));
  const become = readBecomeOption(context) ?? (becomesByDefault || undefined);
  const parallelism = Number(options.value("parallelism") ?? 64);
  return withSelectedHosts(
    context,
    { read, selection, become, parallelism, isJson: options.flag("json") },
    callback,
  );
}

interface HostRequest {
  readonly read: HostSource;
  readonly selection: Parameters<typeof selectHosts>[1];
  /** Overrides the `become` setting of all hosts. */
  readonly become?: boolean | undefined;
  readonly parallelism: number;
  /** Whether diagnostics are only collected, instead of being printed. */
  readonly isJson: boolean;
}

/** Like {@link withHostRunner}, for a command that determines the configuration and the hosts by itself. */
export async function withSelectedHosts<T>(
  context: CommandContext<HostConnectionOption>,
  request: HostRequest,
  callback: (runner: HostRunner) => Promise<T>,
): Promise<HostRunResult<T>> {
  const { terminal } = context;
  const { parallelism, isJson } = request;
  const diagnostics: Diagnostic[] = [];
  const report = (reported: readonly Diagnostic[]): void => {
    const found = withoutGeneratedSource(reported);
    diagnostics.push(...found);
    if (!isJson) terminal.report(found);
  };
  const opened = await openHosts(context, request, report);
  if (opened === undefined) return { value: undefined, diagnostics, failed: true };
  const { project, hosts, definitions, sessions } = opened;
  const interrupts = listenForInterrupts(terminal, () => sessions.close());
  interrupts.enter("acting");
  const { signal } = interrupts;
  const forEach: HostRunner["forEach"] = async (some, task) => {
    await mapConcurrently(some, parallelism, async (host) => {
      if (!signal.aborted) report(await runTask(host, task, sessions));
    });
  };
  try {
    const value = await callback({
      project,
      attribution: sessions.attribution,
      sessions,
      hosts,
      definitions,
      signal,
      enter: interrupts.enter,
      forEach,
      report,
    });
    return { value, diagnostics, failed: signal.aborted || hasErrors(diagnostics) };
  } finally {
    interrupts.close();
    await sessions.close();
  }
}

async function openHosts(
  context: CommandContext<HostConnectionOption>,
  { read, selection, become }: HostRequest,
  report: HostRunner["report"],
) {
  const { configuration, variables, diagnostics, inventoryAdvice, hostKeyAdvice } = read;
  const opened = await preparePoolOptions(context, { configuration, variables }, report);
  if ("problem" in opened) {
    report([opened.problem]);
    return undefined;
  }
  const sessions = createSessionPool({ ...createWarningHandler(report), ...opened.pool });
  concealVariables(sessions, configuration, variables);
  const provider = createProvider({ sessions });
  if (hasErrors(diagnostics)) return void report(diagnostics);
  const selected = await selectHosts({ configuration, provider, variables, inventoryAdvice }, selection);
  report([...diagnostics, ...selected.diagnostics]);
  if (selected.hosts.length === 0) return undefined;
  const advised = selected.hosts.map((target) =>
    "login" in target ? { ...target, login: { ...target.login, hostKeyAdvice } } : target,
  );
  const hosts = await Promise.all(advised.map((target) => withBecome(target, become)));
  return { ...selected, hosts, project: { configuration, variables, statePath: undefined }, sessions };
}

async function runTask(
  target: TargetHost,
  task: HostTask,
  sessions: SessionPool,
): Promise<readonly Diagnostic[]> {
  const { host } = target;
  try {
    if (!("login" in target)) throw unknownLoginError(host);
    await task.run(target, sessions.session({ ...target.login, host }));
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    const skipped = error.code === "unreachable" && "login" in target && target.isOptional;
    task.finished(target, skipped ? { skipped } : { skipped, mayHaveBegun: error.started });
    if (skipped) return [];
    const problem = hostError(error, true);
    return [{ ...problem, detail: sessions.maskLogins?.(problem.detail) ?? problem.detail, host }];
  }
  task.finished(target, undefined);
  return [];
}

export const unknownLoginError = (host: string): HostError =>
  new HostError(
    "login_settings",
    host,
    `the login settings of ${host} are not known yet`,
    'They depend on a value that is known only after an apply. Run "conn3x apply" first.',
  );
