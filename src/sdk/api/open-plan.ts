/**
 * @module Creates a plan in-process, without OpenTofu, so that a program can inspect it and decide whether to apply it.
 */

import type { AnalyzedConfiguration } from "../../analyzers/input/analyzer-input.ts";
import { analysisDiagnostics } from "../../analyzers/report/diagnostics.ts";
import { loadConfiguration, parseJson, toNativeSyntax } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import {
  checkCheckout,
  createApplyRecorder,
  createMaintenanceStore,
  reencryptHistory,
} from "../../engine/history/index.ts";
import {
  type ApplyOutcome,
  type EventSink,
  embeddedEngine,
  type Plan,
  type RunFilterOptions,
  type StreamedResourceChanges,
  splitPatterns,
  type VariableInput,
} from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { loadPlugins } from "../../plugins/load-plugins.ts";
import { readHistorySettings } from "../../plugins/settings-file.ts";
import { kinds } from "../../resources/index.ts";

export interface PlanOptions extends Omit<RunFilterOptions, "skipped" | "downTargets" | "failed"> {
  /**
   * The values of input variables. Strings are interpreted like `-var` arguments. Other values must be
   * JSON-serializable.
   */
  readonly variables?: Readonly<Record<string, unknown>>;
  /**
   * The planning mode. `destroy` plans to remove all objects, and `refresh-only` only updates the state to match the
   * hosts. Defaults to `normal`.
   */
  readonly mode?: Plan["mode"];
  /** Whether to refresh the state from the hosts before planning. Defaults to true. */
  readonly refresh?: boolean;
  /** The addresses or step names of instances to replace even if they are unchanged, as with `-replace`. */
  readonly replace?: readonly string[];
  /** Whether to record handlers and commands as done on configured hosts, as with `-adopt`. Defaults to false. */
  readonly adopt?: boolean;
  /** The maximum number of instances to process concurrently. Defaults to 64. */
  readonly parallelism?: number;
  /** The time to wait for the state lock, in milliseconds. Defaults to 0. */
  readonly lockTimeout?: number;
  /**
   * A callback that receives progress events in order. All events are delivered before `openPlan` or `apply` resolves.
   */
  readonly events?: EventSink;
  /** A signal that stops the run gracefully. Running operations finish, no new ones start, and the state is saved. */
  readonly signal?: AbortSignal;
}

/**
 * A plan that is ready to be applied. It holds the state lock, the host connections and the plug-in processes until it
 * is closed.
 */
export interface OpenPlan {
  /** The planned changes, or undefined if planning failed. */
  readonly plan: Plan | undefined;
  /** The errors and warnings from loading, planning and analyzing the configuration. */
  readonly diagnostics: readonly Diagnostic[];
  /**
   * Applies the planned changes and records them in the history. Call this method at most once. Failures on hosts are
   * reported in the outcome and do not reject the promise.
   */
  apply(): Promise<ApplyOutcome>;
  /** Releases the state lock and all other resources. Returns diagnostics if the lock could not be released. */
  close(): Promise<readonly Diagnostic[]>;
}

/** The configuration directory, which also contains the local state and the referenced files. */
const directory = ".";

/**
 * Loads the configuration in the current directory, reads the hosts and creates a plan. No host is changed until
 * {@link OpenPlan.apply} is called. Always close the result to release the state lock.
 *
 * @throws TypeError if a variable's value cannot be encoded as JSON
 * @throws RangeError from `apply` if planning failed
 */
export async function openPlan(options: PlanOptions = {}): Promise<OpenPlan> {
  const plugins = await loadPlugins(directory, process.env);
  const run = hasErrors(plugins.problems)
    ? createFailedPlan(plugins.problems)
    : await closeOnError(plugins, () => planDirectory(options));
  if (run.plan === undefined) await plugins.close();
  return { ...run, close: () => run.close().finally(plugins.close) };
}

async function planDirectory(options: PlanOptions): Promise<OpenPlan> {
  const { variables = {}, mode } = options;
  const configuration = await loadConfiguration(directory, { kinds });
  if (hasErrors(configuration.diagnostics)) return createFailedPlan(configuration.diagnostics);
  const input = { configuration, variables: Object.entries(variables).map(toVariableInput) };
  if (mode === "refresh-only" || configuration.analyzers.length === 0) return openRun(input, options);
  return openAnalyzedRun(input, options);
}

/**
 * Creates a plan and runs the configured analyzers (policy checks) on it, so that API users cannot bypass the checks
 * that the CLI enforces.
 */
async function openAnalyzedRun(input: AnalyzedConfiguration, options: PlanOptions): Promise<OpenPlan> {
  const { openAnalyzers } = await import("../../analyzers/analyze.ts");
  await using analyzers = await openAnalyzers(input);
  if (hasErrors(analyzers.problems)) return createFailedPlan(analyzers.problems);
  const run = await openRun(input, options, analyzers.onPlanned);
  const { plan, close } = run;
  if (plan === undefined) return run;
  const findings = analysisDiagnostics(
    await closeOnError(run, () => analyzers.analyze(plan, options.signal)),
  );
  const diagnostics = [...run.diagnostics, ...findings];
  return hasErrors(findings) ? { ...createFailedPlan(diagnostics), close } : { ...run, diagnostics };
}

async function openRun(
  { configuration, variables }: AnalyzedConfiguration,
  options: PlanOptions,
  onPlanned?: (part: StreamedResourceChanges) => void,
): Promise<OpenPlan> {
  const { mode = "normal", refresh = true, signal } = options;
  const engine =
    configuration.fleet === undefined ? embeddedEngine : (await import("../../fleet/index.ts")).fleetEngine;
  const sessions = createSessionPool();
  const project = { configuration, variables, variableOptions: [], statePath: undefined };
  const history = { project, engine, settings: readHistorySettings(directory) };
  const recorder = createApplyRecorder();
  const run = await closeOnError(sessions, () =>
    engine.startRun({
      project,
      connections: {
        sessions,
        provider: createProvider({ sessions }),
        ...(signal && { signal }),
      },
      selection: { ...options, limit: splitPatterns(options.limit ?? []) },
      operation: "OperationTypeApply",
      mode,
      refresh,
      onPlanned,
      procedureMaintenance: createMaintenanceStore(history, configuration),
      replace: options.replace ?? [],
      adopts: options.adopt,
      lockTimeout: options.lockTimeout ?? 0,
      parallelism: options.parallelism,
      events(event) {
        recorder.event(event);
        options.events?.(event);
      },
    }),
  );
  const close = async () => {
    const left = await run.close();
    await sessions.close();
    return left;
  };
  const warnings = run.plan
    ? [...run.plan.diagnostics, ...(await checkCheckout(run.plan, history)).warnings]
    : [];
  const diagnostics = [...configuration.diagnostics, ...run.diagnostics, ...warnings];
  const apply = async () => {
    const description = { ...history, id: sessions.attribution.id, command: [], approval: "api" } as const;
    const outcome = await recorder.apply(run, description, signal);
    return { ...outcome, diagnostics: [...outcome.diagnostics, ...(await reencryptHistory(history))] };
  };
  return { plan: run.plan, diagnostics, apply, close };
}

function toVariableInput([name, value]: [string, unknown]): VariableInput {
  if (typeof value === "string") return { name, text: value, form: "raw", source };
  const parsed = parseJson(new SourceFile(source, JSON.stringify(value ?? null)));
  // This check only narrows the type, because JSON.stringify produces valid JSON.
  if ("problem" in parsed)
    throw new RangeError(`The value of the variable "${name}" cannot be encoded as JSON.`);
  return { name, text: toNativeSyntax(parsed.node), form: "expression", source };
}

/** The name that diagnostics show as the source of the variable values. */
const source = "variables";

const createFailedPlan = (diagnostics: readonly Diagnostic[]): OpenPlan => ({
  plan: undefined,
  diagnostics,
  apply: () =>
    Promise.reject(
      new RangeError("Cannot apply because planning failed. Check the diagnostics of the plan."),
    ),
  close: async () => [],
});

async function closeOnError<T>(opened: { close(): Promise<unknown> }, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await opened.close();
    throw error;
  }
}
