/**
 * @module A run of the embedded engine for a program: its plan, to be looked at, and then applied or not.
 */

import type { PlanSource } from "../../analyzers/input/deployment.ts";
import { analysisDiagnostics } from "../../analyzers/report/diagnostics.ts";
import { loadConfiguration, parseJson, toNativeSyntax } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import {
  type ApplyOutcome,
  type EventSink,
  embeddedEngine,
  type Plan,
  type PlanPart,
  type SelectionNames,
  splitPatterns,
  type VariableInput,
} from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { loadPlugins } from "../../plugins/load-plugins.ts";
import { kinds } from "../../resources/index.ts";

export interface PlanOptions extends Omit<SelectionNames, "skipped"> {
  /** Values of input variables: texts as for `-var`, anything else as JSON has it. */
  readonly variables?: Readonly<Record<string, unknown>>;
  /** `destroy` plans to remove everything, `refresh-only` takes in what the hosts have. Default `normal`. */
  readonly mode?: Plan["mode"];
  /** False: no host is read. Default true. */
  readonly refresh?: boolean;
  /** Addresses of instances that are replaced in any case. */
  readonly replace?: readonly string[];
  /** How many instances are worked on at once. Default 64. */
  readonly parallelism?: number;
  /** How many milliseconds to wait for a lock on the state. Default 0. */
  readonly lockTimeout?: number;
  /** Gets everything that happens, in order, before the call that it belongs to returns. */
  readonly events?: EventSink;
  /** Aborted: what runs on hosts finishes, nothing new starts, the state is saved. */
  readonly signal?: AbortSignal;
}

/** Holds the lock on the state, connections to hosts and the processes of plug-ins until it is closed. */
export interface OpenPlan {
  /** Undefined when there were errors. */
  readonly plan: Plan | undefined;
  readonly diagnostics: readonly Diagnostic[];
  /** Makes the planned changes. Call at most once. Never rejects for what a host does: that is in the outcome. */
  apply(): Promise<ApplyOutcome>;
  /** @returns what kept the lock from being released */
  close(): Promise<readonly Diagnostic[]>;
}

/** The configuration's directory, where its state and files are found as well. */
const directory = ".";

/**
 * Reads the configuration of the current directory, as commands do, and the hosts, and decides. Nothing is changed on any host before {@link OpenPlan.apply}.
 *
 * @throws TypeError for the value of a variable that JSON cannot have
 * @throws RangeError when `apply` is called without a plan
 */
export async function openPlan(options: PlanOptions = {}): Promise<OpenPlan> {
  const plugins = await loadPlugins(directory, process.env);
  const run = hasErrors(plugins.problems)
    ? withoutPlan(plugins.problems)
    : await closingOnError(plugins, () => planDirectory(options));
  if (run.plan === undefined) await plugins.close();
  return { ...run, close: () => run.close().finally(plugins.close) };
}

async function planDirectory(options: PlanOptions): Promise<OpenPlan> {
  const { variables = {}, mode } = options;
  const configuration = await loadConfiguration(directory, { kinds });
  if (hasErrors(configuration.diagnostics)) return withoutPlan(configuration.diagnostics);
  const input = { configuration, variables: Object.entries(variables).map(inputOf) };
  if (mode === "refresh-only" || configuration.analyzers.length === 0) return openRun(input, options);
  return openAnalyzedRun(input, options);
}

/** The analyzers that a configuration names hold for programs as they do for commands. */
async function openAnalyzedRun(input: PlanSource, options: PlanOptions): Promise<OpenPlan> {
  const { openAnalyzers } = await import("../../analyzers/analyze.ts");
  const analyzers = await openAnalyzers(input);
  try {
    if (hasErrors(analyzers.problems)) return withoutPlan(analyzers.problems);
    const run = await openRun(input, options, analyzers.onPlanned);
    const { plan, close } = run;
    if (plan === undefined) return run;
    const findings = analysisDiagnostics(
      await closingOnError(run, () => analyzers.analyze(plan, options.signal)),
    );
    const diagnostics = [...run.diagnostics, ...findings];
    return hasErrors(findings) ? { ...withoutPlan(diagnostics), close } : { ...run, diagnostics };
  } finally {
    await analyzers.close();
  }
}

async function openRun(
  { configuration, variables }: PlanSource,
  options: PlanOptions,
  onPlanned?: (part: PlanPart) => void,
): Promise<OpenPlan> {
  const { mode = "normal", refresh = true, signal } = options;
  const sessions = createSessionPool();
  const run = await closingOnError(sessions, () =>
    embeddedEngine.startRun({
      project: { configuration, variables, variableOptions: [], statePath: undefined },
      connections: { sessions, provider: createProvider({ sessions }), ...(signal && { signal }) },
      selection: { ...options, limit: splitPatterns(options.limit ?? []) },
      operation: "OperationTypeApply",
      mode,
      refresh,
      onPlanned,
      replace: options.replace ?? [],
      lockTimeout: options.lockTimeout ?? 0,
      parallelism: options.parallelism,
      events: options.events ?? (() => undefined),
    }),
  );
  const close = async () => {
    const left = await run.close();
    await sessions.close();
    return left;
  };
  const diagnostics = [...configuration.diagnostics, ...run.diagnostics, ...(run.plan?.diagnostics ?? [])];
  return { plan: run.plan, diagnostics, apply: () => run.apply(), close };
}

function inputOf([name, value]: [string, unknown]): VariableInput {
  if (typeof value === "string") return { name, text: value, form: "raw", source };
  const parsed = parseJson(new SourceFile(source, JSON.stringify(value ?? null)));
  // What JSON.stringify writes is JSON.
  if ("problem" in parsed)
    throw new RangeError(`The value of the variable "${name}" cannot be encoded as JSON.`);
  return { name, text: toNativeSyntax(parsed.node), form: "expression", source };
}

/** Where the values are from, in messages. */
const source = "variables";

const withoutPlan = (diagnostics: readonly Diagnostic[]): OpenPlan => ({
  plan: undefined,
  diagnostics,
  apply: () =>
    Promise.reject(
      new RangeError("Cannot apply because planning failed. Check the diagnostics of the plan."),
    ),
  close: async () => [],
});

async function closingOnError<T>(opened: { close(): Promise<unknown> }, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await opened.close();
    throw error;
  }
}
