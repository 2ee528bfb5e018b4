/**
 * @module Contains the setup that plan, apply and destroy share. It loads the configuration, prepares terminal
 * output and SSH connections, creates the plan with {@link startEngineRun}, and cleans up afterwards.
 */

import type { Configuration } from "../compiler/index.ts";
import { isHostLevelDiagnostic } from "../core/index.ts";
import { appendDetail, type Diagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import { formatNameList } from "../diagnostics/name-list.ts";
import type { ApplyDescription, ApplyRecorder } from "../engine/history/index.ts";
import {
  type ApplyOutcome,
  ignoreStateInGit,
  maskConfiguredSecrets,
  type Plan,
  type PlanFile,
  type Project,
  planHasChanges,
  type RunAwaitingApply,
  type StreamedResourceChanges,
} from "../engine/index.ts";
import { createUrnResolver } from "../values/urn.ts";
import type { CommandContext, ExitCode } from "./command.ts";
import { getActiveAnalyzerOptions, lacksSecurityAnalyzer } from "./command-line/analyzer-options.ts";
import type { BooleanOptionSpec } from "./command-line/option.ts";
import type {
  includeFrozen,
  PlanModeOption,
  RunOption,
  RunSessionOption,
} from "./command-line/shared-options.ts";
import { readConfiguration } from "./configuration/configuration.ts";
import { selectProcedure } from "./configuration/procedures.ts";
import {
  checkCanaryOption,
  checkDriftOnlyOption,
  checkStreamOption,
  getFleetOptions,
  getLockTimeout,
  getSelectionNames,
  streamsOutput,
  toProject,
} from "./engine-requests.ts";
import { describeRun, locateHistory } from "./history/describe-run.ts";
import { openMaintenanceStore } from "./history/open-maintenance-store.ts";
import { withDescriptions } from "./render/step-descriptions.ts";
import { createWarningHandler, preparePoolOptions, withSessions } from "./ssh-sessions.ts";
import { concealVariables } from "./terminal/host-log.ts";
import type { InterruptController } from "./terminal/interrupts.ts";
import { withDocument } from "./terminal/report-output.ts";
import { revealPlan } from "./terminal/reveal-plan.ts";
import { openView, type RunOutputView } from "./terminal/run-view.ts";
import { hasWebhook, watchRun } from "./webhook/watch-run.ts";

/** A run whose plan is complete, together with the objects that are needed to show, save or apply the plan. */
export interface PlannedRun {
  readonly run: RunAwaitingApply;
  readonly runId: string;
  readonly plan: Plan;
  readonly configuration: Configuration;
  readonly view: RunOutputView;
  readonly interrupts: InterruptController;
  /** Whether the checkout is behind a run whose changes the plan affects. Such a plan needs a review. */
  readonly isOutdated?: boolean;
  /** Applies `-show-private` and `-show-sensitive` to a copy of the plan, which must only be displayed. */
  reveal(plan: Plan): ReturnType<typeof revealPlan>;
  /** Applies the plan, and records the run in the history if the plan has changes. */
  applyAndRecord(details: Pick<ApplyDescription, "operation" | "approval">): Promise<ApplyOutcome>;
}

/** Prints the plan of a run, with the content that the options reveal. */
export async function printPlan({ plan, view, reveal }: PlannedRun): Promise<void> {
  const shown = await reveal(plan);
  view.report(shown.diagnostics);
  view.planned(plan, shown.plan);
}

/** The settings that determine how a plan is created. */
export interface PlanSettings {
  readonly mode: Plan["mode"];
  /** The operation name that is recorded in the state lock, in OpenTofu's format. */
  readonly operation: "OperationTypePlan" | "OperationTypeApply";
  /** A saved plan file to load. Its mode, variables and targeting options (such as `-limit`) are used for the run. */
  readonly saved?: PlanFile;
  /** The name of a procedure to plan instead of the circuits. */
  readonly procedure?: string | undefined;
  /** Whether the plan is applied without a prompt. */
  readonly isApproved?: boolean;
  /** Whether the plan will be saved to a file. */
  readonly saves?: boolean;
  /** A callback that receives each resource's changes as soon as they are planned, if the engine supports streaming. */
  readonly onPlanned?: (part: StreamedResourceChanges) => void;
}

/**
 * The options that every command that creates a plan accepts. Targeting options such as `-limit` are excluded, because
 * not all of these commands support them.
 */
type PlanningOption = RunSessionOption | BooleanOptionSpec<"refresh">;

/**
 * Creates a plan, reports its diagnostics, and calls `callback` with the result. Returns 1 without calling `callback` if planning
 * fails.
 */
export async function withPlan(
  context: CommandContext<PlanningOption>,
  planning: PlanSettings,
  callback: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const documentContext = {
    ...context,
    acts: planning.operation === "OperationTypeApply",
    saves: planning.saves ?? false,
  };
  return withDocument(documentContext, async (terminal, publish) => {
    const view = openView({ ...context, terminal }, publish);
    try {
      if (!documentContext.acts || !hasWebhook())
        return await planWithAnalyzers(context, planning, view, callback);
      return await watchRun(context, planning, view, (watched, setId) =>
        planWithAnalyzers(context, planning, watched, (planned) => {
          setId(planned.runId);
          return callback(planned);
        }),
      );
    } finally {
      view.close();
    }
  });
}

/** Loads the configuration and creates the plan. The analyzer code is imported only when it is needed. */
async function planWithAnalyzers(
  context: CommandContext<PlanningOption>,
  planning: PlanSettings,
  view: RunOutputView,
  callback: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { options, engine } = context;
  const root = await readConfiguration(options);
  const read = planning.procedure === undefined ? root : await selectProcedure(root, planning.procedure);
  view.report(read.diagnostics);
  // The warnings of a saved plan were shown when it was created.
  const warns =
    planning.mode === "normal" &&
    planning.saved === undefined &&
    lacksSecurityAnalyzer(options, read.configuration);
  const run = (settings: PlanSettings, then: typeof callback) =>
    planWithSessions(
      context,
      { ...toProject(options, read), ...(read !== root && { root }) },
      settings,
      view,
      async (planned) => {
        if (warns) {
          const { findSecurityWarnings } = await import("../analyzers/security-warnings.ts");
          view.report(await findSecurityWarnings(read, planned.plan));
        }
        return then(planned);
      },
    );
  const analyzing = getActiveAnalyzerOptions(options, read.configuration, planning.mode);
  if (analyzing === undefined) return hasErrors(read.diagnostics) ? 1 : run(planning, callback);
  const { withAnalyzers } = await import("./analysis/run-analyzers.ts");
  return withAnalyzers(
    analyzing,
    { ...read, urnOf: createUrnResolver(engine.workspace()) },
    view,
    (accepts, onPlanned) =>
      run({ ...planning, onPlanned }, async (planned) => ((await accepts(planned)) ? callback(planned) : 1)),
  );
}

async function planWithSessions(
  context: CommandContext<PlanningOption>,
  project: Project,
  planning: PlanSettings,
  view: RunOutputView,
  callback: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { options, engine } = context;
  const { configuration, variables, root } = project;
  const { terminal, report, events } = view;
  const problem =
    checkCanaryOption(options, project) ??
    checkDriftOnlyOption(context, project) ??
    checkStreamOption(context, project);
  const opened = problem
    ? { problem }
    : await preparePoolOptions({ options, engine, terminal }, project, report);
  if ("problem" in opened) {
    report([opened.problem]);
    return 1;
  }
  const projectId = await engine.projectId(project);
  const pool = { ...opened.pool, ...(projectId !== undefined && { project: projectId }) };
  const onStepOutput = streamsOutput(options) ? view.output : undefined;
  return withSessions({ terminal, report, pool, onStepOutput }, async (connections) => {
    concealVariables(connections.sessions, configuration, variables);
    // A procedure's configuration omits the circuits, but its commands can print the secrets that they deployed.
    if (root !== undefined && configuration.fleet === undefined)
      maskConfiguredSecrets({ ...root, provider: connections.provider });
    let recorder: ApplyRecorder | undefined;
    const run = await startEngineRun(context, planning, {
      project,
      connections,
      fleet: getFleetOptions(options, terminal, { ...createWarningHandler(report), ...pool }),
      events(event) {
        recorder?.event(event);
        events(event);
      },
    });
    const { interrupts, runId } = connections;
    const applyWithRecord: PlannedRun["applyAndRecord"] = async (details) => {
      if (!planHasChanges(run.plan!)) return run.apply();
      const { createApplyRecorder } = await import("../engine/history/index.ts");
      recorder = createApplyRecorder();
      return recorder.apply(run, describeRun(context, project, { id: runId, ...details }), interrupts.signal);
    };
    const applyAndRecord: PlannedRun["applyAndRecord"] = async (details) => {
      await ignoreStateInGit(project);
      const outcome = await applyWithRecord(details);
      // Without encryption settings, an apply without changes does not load the code of the history.
      if (configuration.encryption === undefined && !process.env.TF_ENCRYPTION) return outcome;
      const { reencryptHistory } = await import("../engine/history/index.ts");
      const warnings = await reencryptHistory(locateHistory(context, project));
      return { ...outcome, diagnostics: [...outcome.diagnostics, ...warnings] };
    };
    return withRunCleanup(run, view, () =>
      handlePlanResult(
        getKeepGoing(context) === false ? withKeepGoingAdvice(run) : run,
        {
          configuration,
          view,
          interrupts,
          runId,
          applyAndRecord,
          reveal: (plan) => revealPlan(context, plan, project, connections.provider),
        },
        async (planned) =>
          callback(planning.saved ? planned : await withCheckoutFindings(context, project, planned)),
      ),
    );
  });
}

/** Compares the checkout with the history. The findings follow the plan, so that they are next to the approval prompt. */
async function withCheckoutFindings(
  context: CommandContext<PlanningOption>,
  project: Project,
  planned: PlannedRun,
): Promise<PlannedRun> {
  const { plan, view } = planned;
  if (!planHasChanges(plan)) return planned;
  const { checkCheckout } = await import("../engine/history/index.ts");
  const { warnings, notice, isOutdated } = await checkCheckout(plan, locateHistory(context, project));
  const showPlan: RunOutputView["planned"] = (...plans) => {
    view.planned(...plans);
    view.report(warnings);
    if (notice !== undefined && !context.options.flag("json")) view.terminal.out(`\n${notice}\n`);
  };
  return {
    ...planned,
    isOutdated,
    plan: { ...plan, diagnostics: [...plan.diagnostics, ...warnings] },
    view: { ...view, planned: showPlan },
  };
}

/** Calls the engine, which creates the plan or loads the saved one. The run holds the state's lock until it is closed. */
async function startEngineRun(
  context: CommandContext<PlanningOption>,
  { saved, ...planning }: PlanSettings,
  inputs: Pick<Parameters<PlanFile["startRun"]>[0], "project" | "connections" | "fleet" | "events">,
): Promise<RunAwaitingApply> {
  const { options, engine } = context;
  const parallelism = options.value("parallelism");
  return (saved ?? engine).startRun({
    ...planning,
    ...inputs,
    procedureMaintenance: await openMaintenanceStore(context, inputs.project),
    selection: getSelectionNames(options),
    refresh: options.flag("refresh"),
    replace: options.declaring<RunOption>("replace")?.list("replace") ?? [],
    adopts: options.declaring<PlanModeOption>("adopt")?.flag("adopt"),
    repairsOnly: options.declaring<PlanModeOption>("drift-only")?.flag("drift-only"),
    includesFrozen: options.declaring<typeof includeFrozen>("include-frozen")?.flag("include-frozen"),
    keepsGoing: getKeepGoing(context),
    lockTimeout: getLockTimeout(options),
    parallelism: parallelism === undefined ? undefined : Number(parallelism),
  });
}

const getKeepGoing = ({ options }: CommandContext<PlanningOption>) =>
  options.declaring<RunOption>("keep-going")?.flag("keep-going");

async function handlePlanResult(
  run: RunAwaitingApply,
  context: Omit<PlannedRun, "run" | "plan">,
  callback: (planned: PlannedRun) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { plan } = run;
  if (context.interrupts.signal.aborted) {
    context.view.report(run.diagnostics.filter(isErrorUnrelatedToInterrupt));
    return 1;
  }
  context.view.report([...run.diagnostics, ...(plan?.diagnostics ?? [])]);
  if (plan === undefined) return 1;
  const code = await callback({ run, plan: withDescriptions(plan, context.configuration), ...context });
  if (hasErrors(plan.diagnostics)) return 1;
  return code !== 1 && plan.needsReview !== undefined ? 4 : code;
}

/** Names `-keep-going` in the last error if hosts have prevented the plan. */
function withKeepGoingAdvice(run: RunAwaitingApply): RunAwaitingApply {
  const { diagnostics, failedHosts = [] } = run;
  if (failedHosts.length === 0) return run;
  const last = diagnostics.findLast(({ severity }) => severity === "error");
  const advice = `To continue without ${formatNameList(failedHosts.toSorted())}, use -keep-going.`;
  return { ...run, diagnostics: diagnostics.map((one) => (one === last ? appendDetail(one, advice) : one)) };
}

/**
 * Checks whether a diagnostic is still worth showing after Ctrl-C. Warnings are hidden. Host-level errors, such as a
 * lost connection, are also hidden because the interrupt may have caused them.
 */
const isErrorUnrelatedToInterrupt = (diagnostic: Diagnostic): boolean =>
  diagnostic.severity === "error" && !isHostLevelDiagnostic(diagnostic);

/**
 * Calls `callback` and always closes the run afterwards. Returns 1 if closing fails, for example because the lock cannot be
 * released.
 */
async function withRunCleanup(
  run: RunAwaitingApply,
  view: RunOutputView,
  callback: () => Promise<ExitCode>,
): Promise<ExitCode> {
  let closeDiagnostics: readonly Diagnostic[] = [];
  let code: ExitCode;
  try {
    code = await callback();
  } finally {
    closeDiagnostics = await run.close();
    view.report(closeDiagnostics);
  }
  return hasErrors(closeDiagnostics) ? 1 : code;
}
