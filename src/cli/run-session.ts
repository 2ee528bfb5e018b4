/**
 * @module What plan, apply, destroy and refresh have in common: the configuration, the variables, a provider with its
 * sessions, a view, and a run that is closed whatever happens.
 */

import type { Configuration } from "../compiler/index.ts";
import { isHostLevelDiagnostic } from "../core/index.ts";
import { type Diagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import type { Plan, PlanFile, PlanPart, Project, Run } from "../engine/index.ts";
import { createUrnResolver } from "../values/urn.ts";
import type { Context, ExitCode } from "./command.ts";
import { getActiveAnalyzerOptions } from "./command-line/analyzer-options.ts";
import type { FlagSpec } from "./command-line/option.ts";
import type { RunOption, SessionOption } from "./command-line/shared-options.ts";
import { readConfiguration } from "./configuration/configuration.ts";
import { getLockTimeout, selectionOf, toProject } from "./engine-requests.ts";
import { preparePoolOptions, withSessions } from "./sessions.ts";
import { withDocument } from "./terminal/document.ts";
import { concealVariables } from "./terminal/host-log.ts";
import type { Interrupts } from "./terminal/interrupts.ts";
import { openView, type View } from "./terminal/view.ts";

/** A plan was made: what can be done with it. */
export interface PlannedRun {
  readonly run: Run;
  readonly plan: Plan;
  readonly configuration: Configuration;
  readonly view: View;
  readonly interrupts: Interrupts;
}

/** The kind of plan to make. */
export interface PlanSettings {
  readonly mode: Plan["mode"];
  /** For those who find the state locked, in OpenTofu's words. */
  readonly operation: "OperationTypePlan" | "OperationTypeApply";
  /** A saved plan, which has its own mode, variables and selection. */
  readonly saved?: PlanFile;
  /** Whether the plan is to be written to a file. */
  readonly saves?: boolean;
  /** Receives each resource as soon as it is planned, if the engine supports that. */
  readonly onPlanned?: (part: PlanPart) => void;
}

/** What of the options a plan depends on. What else selects is looked at where a command declares it. */
type PlanningOption = SessionOption | FlagSpec<"refresh">;

/** Plans, shows what was found wrong, and hands over when there is a plan. */
export async function withPlan(
  context: Context<PlanningOption>,
  planning: PlanSettings,
  act: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const documentContext = {
    ...context,
    acts: planning.operation === "OperationTypeApply",
    saves: planning.saves ?? false,
  };
  return withDocument(documentContext, async (terminal, publish) => {
    const view = openView({ ...context, terminal }, publish);
    try {
      return await planWithAnalyzers(context, planning, view, act);
    } finally {
      view.close();
    }
  });
}

/** The code of analyzers is loaded only when some are chosen. */
async function planWithAnalyzers(
  context: Context<PlanningOption>,
  planning: PlanSettings,
  view: View,
  act: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { options, engine } = context;
  const read = await readConfiguration(options);
  view.report(read.diagnostics);
  const run = (settings: PlanSettings, then: typeof act) =>
    planWithSessions(context, toProject(options, read), settings, view, then);
  const analyzing = getActiveAnalyzerOptions(options, read.configuration, planning.mode);
  if (analyzing === undefined) return hasErrors(read.diagnostics) ? 1 : run(planning, act);
  const { withAnalyzers } = await import("./analysis/with-analyzers.ts");
  return withAnalyzers(
    analyzing,
    { ...read, urnOf: createUrnResolver(engine.workspace()) },
    view,
    (accepts, onPlanned) =>
      run({ ...planning, onPlanned }, async (planned) => ((await accepts(planned)) ? act(planned) : 1)),
  );
}

async function planWithSessions(
  { options, engine }: Context<PlanningOption>,
  project: Project,
  { saved, ...planning }: PlanSettings,
  view: View,
  act: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { configuration, variables } = project;
  const { terminal, report, events } = view;
  const opened = await preparePoolOptions({ options, engine, terminal }, project, report);
  if ("problem" in opened) {
    report([opened.problem]);
    return 1;
  }
  const projectId = await engine.projectId(project);
  const pool = { ...opened.pool, ...(projectId !== undefined && { project: projectId }) };
  return withSessions({ terminal, report, pool }, async (connections) => {
    concealVariables(connections.sessions, configuration, variables);
    const parallelism = options.value("parallelism");
    const run = await (saved ?? engine).startRun({
      ...planning,
      project,
      connections,
      selection: selectionOf(options),
      refresh: options.flag("refresh"),
      replace: options.declaring<RunOption>("replace")?.list("replace") ?? [],
      lockTimeout: getLockTimeout(options),
      parallelism: parallelism === undefined ? undefined : Number(parallelism),
      events,
    });
    const { interrupts } = connections;
    return withRunCleanup(run, view, () => handlePlanResult(run, { configuration, view, interrupts }, act));
  });
}

async function handlePlanResult(
  run: Run,
  context: Pick<PlannedRun, "configuration" | "view" | "interrupts">,
  act: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { plan } = run;
  if (context.interrupts.signal.aborted) {
    context.view.report(run.diagnostics.filter(isErrorUnrelatedToInterrupt));
    return 1;
  }
  context.view.report([...run.diagnostics, ...(plan?.diagnostics ?? [])]);
  return plan === undefined ? 1 : act({ run, plan, ...context });
}

/** Errors, without those about hosts: nothing is wrong with a host whose reading was interrupted. */
const isErrorUnrelatedToInterrupt = (diagnostic: Diagnostic): boolean =>
  diagnostic.severity === "error" && !isHostLevelDiagnostic(diagnostic);

/** Closes the run in any case. A lock that could not be released is an error. */
async function withRunCleanup(run: Run, view: View, act: () => Promise<ExitCode>): Promise<ExitCode> {
  let closeDiagnostics: readonly Diagnostic[] = [];
  let code: ExitCode;
  try {
    code = await act();
  } finally {
    closeDiagnostics = await run.close();
    view.report(closeDiagnostics);
  }
  return hasErrors(closeDiagnostics) ? 1 : code;
}
