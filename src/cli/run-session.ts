/**
 * @module What plan, apply, destroy and refresh have in common: the configuration, the variables, a provider with its
 * sessions, a view, and a run that is closed whatever happens.
 */

import { resolve } from "node:path";
import type { Configuration } from "../compiler/index.ts";
import { isAboutWholeHost, isUnreachable } from "../core/index.ts";
import { type Diagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import { chosenEngine } from "../engine/external/program/program.ts";
import {
  defaultParallelism,
  type EventSink,
  type Plan,
  type PlanPart,
  patternsIn,
  type Run,
  type SavedPlan,
  type SelectionNames,
  skippedHosts,
  startRun,
  type VariableInput,
  withoutReads,
} from "../engine/index.ts";
import type { Context, ExitCode } from "./command.ts";
import { analyzingOptions } from "./command-line/analyzer-options.ts";
import type { FlagSpec, Options } from "./command-line/option.ts";
import { poolOptions } from "./command-line/pool-options.ts";
import type {
  RunOption,
  SelectionOption,
  SessionOption,
  StateOption,
} from "./command-line/shared-options.ts";
import { readConfiguration } from "./configuration/configuration.ts";
import { engineVariables } from "./configuration/variables.ts";
import { type Sessions, withSessions } from "./sessions.ts";
import { urnsFor } from "./state/instance-name.ts";
import { lockTimeoutOf, stateBackendOf } from "./state/state-backend.ts";
import { withDocument } from "./terminal/document.ts";
import { concealVariables } from "./terminal/host-log.ts";
import type { Interrupts } from "./terminal/interrupts.ts";
import { openView, type View } from "./terminal/view.ts";

/** A plan was made: what can be done with it. */
export interface Planned {
  readonly run: Run;
  readonly plan: Plan;
  readonly configuration: Configuration;
  readonly view: View;
  readonly interrupts: Interrupts;
}

/** The kind of plan to make. */
export interface Planning {
  readonly mode: Plan["mode"];
  /** For those who find the state locked, in OpenTofu's words. */
  readonly operation: "OperationTypePlan" | "OperationTypeApply";
  /** A plan from a file, which has a mode, variables and a selection of its own. */
  readonly saved?: SavedPlan;
  /** File of a plan of the other engine, which has these as well. */
  readonly savedFile?: string;
  /** Whether the plan is to be written to a file. */
  readonly saves?: boolean;
  /** Only the embedded engine calls it: the others hand over their plan when it is complete. */
  readonly onPlanned?: (part: PlanPart) => void;
}

/** What of the options a plan depends on. What else selects is looked at where a command declares it. */
type PlanningOption = SessionOption | FlagSpec<"refresh">;

/** Plans, shows what was found wrong, and hands over when there is a plan. */
export async function withPlan(
  context: Context<PlanningOption>,
  planning: Planning,
  act: (planned: Planned) => Promise<ExitCode>,
): Promise<ExitCode> {
  const documented = {
    ...context,
    acts: planning.operation === "OperationTypeApply",
    saves: planning.saves ?? false,
  };
  return withDocument(documented, async (terminal, publish) => {
    const view = openView({ ...context, terminal }, publish);
    try {
      return await inView(context, planning, view, act);
    } finally {
      view.close();
    }
  });
}

/** The code of analyzers is loaded only when some are chosen. */
async function inView(
  { options }: Context<PlanningOption>,
  planning: Planning,
  view: View,
  act: (planned: Planned) => Promise<ExitCode>,
): Promise<ExitCode> {
  const read = await readConfiguration(options);
  view.report(read.diagnostics);
  const run = (how: Planning, then: typeof act) => inSessions(options, read, how, view, then);
  const analyzing = analyzingOptions(options, read.configuration, planning.mode);
  if (analyzing === undefined) return hasErrors(read.diagnostics) ? 1 : run(planning, act);
  const { withAnalyzers } = await import("./analysis/with-analyzers.ts");
  return withAnalyzers(analyzing, { ...read, urnOf: urnsFor(options) }, view, (accepts, onPlanned) =>
    run({ ...planning, onPlanned }, async (planned) => ((await accepts(planned)) ? act(planned) : 1)),
  );
}

async function inSessions(
  options: Options<PlanningOption>,
  { configuration, variables }: Pick<RunInput, "configuration" | "variables">,
  planning: Planning,
  view: View,
  act: (planned: Planned) => Promise<ExitCode>,
): Promise<ExitCode> {
  const engine = chosenEngine(options.value("engine"), process.env);
  const opened = await poolOptions(options, {
    configuration,
    variables,
    report: view.report,
    err: view.terminal.err,
    otherEngine: engine !== undefined,
  });
  if ("problem" in opened) {
    view.report([opened.problem]);
    return 1;
  }
  const project = engine === undefined ? await projectOf(options, configuration) : undefined;
  const pool = { ...opened.pool, ...(project !== undefined && { project }) };
  const use = { terminal: view.terminal, report: view.report, pool };
  return withSessions(use, async (open) => {
    concealVariables(open.sessions, configuration, variables);
    const reads = options.flag("refresh") && (planning.saved ?? planning.savedFile) === undefined;
    const selection = reads
      ? await reachableSelection(options, { configuration, variables }, open)
      : selectionOf(options);
    const given = { configuration, variables, planning, selection, events: view.events };
    const run =
      engine === undefined
        ? await embeddedRun(options, given, open)
        : await externalRun(options, engine, given, open);
    const { interrupts } = open;
    return closing(run, view, () => decide(run, { configuration, view, interrupts }, act));
  });
}

/** What the runs about one state have in common: by it they know what one of them left running on a host. */
async function projectOf(options: Options<StateOption>, configuration: Configuration): Promise<string> {
  const { name, isRemote } = await stateBackendOf(options, configuration);
  return isRemote ? name : resolve(name);
}

/** The input of a run of either engine, in addition to the options. */
interface RunInput {
  readonly configuration: Configuration;
  readonly variables: readonly VariableInput[];
  readonly planning: Planning;
  readonly selection: SelectionNames;
  readonly events: EventSink;
}

/** Options that both engines have. */
function commonOptions(
  options: Options<PlanningOption>,
  { configuration, planning, selection, events }: RunInput,
  { signal }: Interrupts,
) {
  return {
    ...selection,
    configuration,
    mode: planning.mode,
    refresh: options.flag("refresh"),
    replace: options.declaring<RunOption>("replace")?.list("replace") ?? [],
    lockTimeout: lockTimeoutOf(options),
    parallelism: Number(options.value("parallelism") ?? defaultParallelism),
    signal,
    events: planning.saved === undefined ? events : withoutReads(events),
  };
}

async function embeddedRun(
  options: Options<PlanningOption>,
  given: RunInput,
  { provider, interrupts }: Sessions,
): Promise<Run> {
  const { configuration, variables, planning } = given;
  const { saved, saves = false, operation, onPlanned } = planning;
  return startRun({
    ...commonOptions(options, given, interrupts),
    ...(saved === undefined ? {} : { saved }),
    saves,
    operation,
    onPlanned,
    provider,
    variables,
    statePath: await stateBackendOf(options, configuration),
  });
}

/** The code that drives other engines is loaded only when one is chosen: it is a fifth of a plan's start-up time. */
async function externalRun(
  options: Options<PlanningOption>,
  engine: string,
  given: RunInput,
  { sessions, interrupts, hurry }: Sessions,
): Promise<Run> {
  const run = {
    ...commonOptions(options, given, interrupts),
    engine,
    sessions,
    statePath: options.value("state"),
    variables: engineVariables(options),
    inputs: given.variables,
    hurry,
  };
  const { savedFile } = given.planning;
  if (savedFile === undefined) {
    const { startExternalRun } = await import("../engine/external/run/external-run.ts");
    return startExternalRun(run);
  }
  const { startSavedRun } = await import("../engine/external/run/start-saved-run.ts");
  return startSavedRun(run, savedFile);
}

/** What the options choose, without the hosts that `on_unreachable = "skip"` leaves out today. */
export async function reachableSelection(
  options: Options<never>,
  input: Pick<RunInput, "configuration" | "variables">,
  { provider, sessions }: Pick<Sessions, "provider" | "sessions">,
): Promise<SelectionNames> {
  const names = selectionOf(options);
  const skipped = await skippedHosts({ ...input, provider }, names, (login) =>
    isUnreachable(sessions, login),
  );
  return { ...names, skipped };
}

/** What a command is about: everything, unless one of the options is given. */
function selectionOf(options: Options<never>): SelectionNames {
  const names = (name: Exclude<SelectionOption["name"], "with-earlier">): readonly string[] =>
    options.declaring<SelectionOption>(name)?.list(name) ?? [];
  return {
    target: names("target"),
    circuit: names("circuit"),
    step: patternsIn(names("step")),
    tags: patternsIn(names("tags")),
    skipTags: patternsIn(names("skip-tags")),
    exclude: patternsIn(names("exclude")),
    withEarlier: options.declaring<SelectionOption>("with-earlier")?.flag("with-earlier") ?? false,
    limit: patternsIn(names("limit")),
  };
}

async function decide(
  run: Run,
  around: Pick<Planned, "configuration" | "view" | "interrupts">,
  act: (planned: Planned) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { plan } = run;
  if (around.interrupts.signal.aborted) {
    around.view.report(run.diagnostics.filter(isNoneOfStopping));
    return 1;
  }
  around.view.report([...run.diagnostics, ...(plan?.diagnostics ?? [])]);
  return plan === undefined ? 1 : act({ run, plan, ...around });
}

/** Errors, without those about hosts: nothing is wrong with a host whose reading was interrupted. */
const isNoneOfStopping = (diagnostic: Diagnostic): boolean =>
  diagnostic.severity === "error" && !isAboutWholeHost(diagnostic);

/** Closes the run in any case. A lock that could not be released is an error. */
async function closing(run: Run, view: View, act: () => Promise<ExitCode>): Promise<ExitCode> {
  let left: readonly Diagnostic[] = [];
  let code: ExitCode;
  try {
    code = await act();
  } finally {
    left = await run.close();
    view.report(left);
  }
  return hasErrors(left) ? 1 : code;
}
