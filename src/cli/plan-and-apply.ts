/** @module The workflow that apply, destroy and procedure share: show a plan, prompt for approval, and apply the plan. */

import { type Diagnostic, errorDiagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import type { RunSummary } from "../engine/history/index.ts";
import { type ApplyOutcome, listFrozenHosts, type Plan, planHasChanges } from "../engine/index.ts";
import { defaultWorkspace } from "../values/urn.ts";
import type { CommandContext, ExitCode } from "./command.ts";
import type { BooleanOptionSpec, ParsedOptions } from "./command-line/option.ts";
import { checkSavedPlanOptions, checkSavedPlanVariables } from "./command-line/saved-plan-options.ts";
import type {
  allowOutdated,
  PlanModeOption,
  RunOption,
  RunSessionOption,
} from "./command-line/shared-options.ts";
import { createStateRequest } from "./engine-requests.ts";
import { wereAllHostsReachedByApply } from "./render/unrefreshed-hosts.ts";
import { type PlannedRun, printPlan, withPlan } from "./run-session.ts";
import { type ApprovalPrompt, approvalRequiredError, promptForApproval } from "./terminal/approval.ts";

/** The wording of the prompt that requests approval for a plan. */
type PlanApprovalPrompt = Omit<ApprovalPrompt, "skipOption">;

/** Applies the saved plan at `path`. No approval is requested, because the plan was reviewed when it was created. */
export async function applySavedPlan(
  context: CommandContext<RunOption | PlanModeOption>,
  path: string,
): Promise<ExitCode> {
  const misplaced = checkSavedPlanOptions(context.options, path);
  if (misplaced !== undefined) {
    context.terminal.report([misplaced]);
    return 1;
  }
  const saved = await context.engine.openPlanFile(path, createStateRequest(context));
  const problem = "problem" in saved ? saved.problem : checkSavedPlanVariables(context.options, saved, path);
  if ("problem" in saved || problem !== undefined) {
    context.terminal.report(problem === undefined ? [] : [problem]);
    return 1;
  }
  return withPlan(context, { mode: saved.mode, operation: "OperationTypeApply", saved }, applyWithoutPrompt);
}

function applyWithoutPrompt(planned: PlannedRun): Promise<ExitCode> {
  planned.interrupts.enter("acting");
  return apply(planned, "saved-plan");
}

/**
 * Creates a plan in the given mode, prompts for approval unless `-auto-approve` is set, and applies the plan.
 *
 * @param procedure the name of a procedure to run instead of the circuits
 */
export async function planAndApply(
  context: CommandContext<RunSessionOption | BooleanOptionSpec<"refresh" | "auto-approve">>,
  mode: Plan["mode"],
  question: PlanApprovalPrompt,
  procedure?: string,
): Promise<ExitCode> {
  const { terminal, options } = context;
  const approved = options.flag("auto-approve");
  const problem = checkApprovalInput(options, terminal.interactive && options.flag("input"), question);
  if (problem !== undefined) {
    terminal.report([problem]);
    return 1;
  }
  const settings = { mode, operation: "OperationTypeApply", procedure, isApproved: approved } as const;
  return withPlan(context, settings, async (planned) => {
    const { plan, interrupts, view } = planned;
    await printPlan(planned);
    const allowsOutdated = options.declaring<typeof allowOutdated>("allow-outdated")?.flag("allow-outdated");
    if (approved && planned.isOutdated && !allowsOutdated) {
      view.report([outdatedCheckoutError]);
      return 1;
    }
    if (planHasChanges(plan) && !approved) {
      interrupts.enter("prompting");
      const prompt = { ...withWorkspace(question, context.engine.workspace()), skipOption } as const;
      if (!(await promptForApproval(view.terminal, prompt, interrupts.signal))) return 1;
    }
    interrupts.enter("acting");
    return apply(planned, approved ? "auto-approve" : "prompt");
  });
}

/** Returns an error if a command has no `-auto-approve` and cannot prompt for approval. */
export function checkApprovalInput(
  options: ParsedOptions<BooleanOptionSpec<"auto-approve" | "json">>,
  canPrompt: boolean,
  question: PlanApprovalPrompt,
): Diagnostic | undefined {
  if (options.flag("auto-approve")) return undefined;
  if (options.flag("json")) return missingAutoApproveError;
  return canPrompt ? undefined : approvalRequiredError({ ...question, skipOption });
}

// A plan without changes is also applied, so that the refreshed state is saved.
const apply = (
  { applyAndRecord, plan, view }: PlannedRun,
  approval: RunSummary["approval"],
): Promise<ExitCode> => showApply(plan, view, () => applyAndRecord({ approval }));

/** Starts an apply, shows its progress and its outcome, and returns the exit code. */
export async function showApply(
  plan: Plan,
  view: PlannedRun["view"],
  start: () => Promise<ApplyOutcome>,
): Promise<ExitCode> {
  view.startApply(plan);
  const outcome = await start();
  view.report(outcome.diagnostics);
  if (outcome.isUnknown) return 1;
  view.applied(plan, outcome);
  const { failed, notDone, diagnostics } = outcome;
  if (failed.length > 0 || hasErrors(diagnostics) || !wereAllHostsReachedByApply(plan, outcome)) return 1;
  return notDone.length === 0 ? 0 : listFrozenHosts(diagnostics).length > 0 ? 4 : 1;
}

/** Names the workspace in the question, so that a change is not approved for the wrong environment. */
const withWorkspace = (prompt: PlanApprovalPrompt, workspace: string): PlanApprovalPrompt =>
  workspace === defaultWorkspace
    ? prompt
    : { ...prompt, question: prompt.question.replace(/\?$/, () => ` in the workspace "${workspace}"?`) };

const skipOption = "-auto-approve";

const outdatedCheckoutError = errorDiagnostic(
  "outdated-checkout",
  "Cannot apply an outdated checkout without a review",
  'This plan would undo or change work from a commit that this checkout lacks. No changes were made. Run "git pull", update any submodules, and apply again. If the commit has not been pushed, ask its author to push it. For a deliberate rollback, or if its branch was deleted, add -allow-outdated.',
);

const missingAutoApproveError = errorDiagnostic(
  "missing-auto-approve",
  "Missing -auto-approve option",
  "Conn3x cannot prompt for approval when -json is set. Add -auto-approve to proceed without a prompt.",
);
