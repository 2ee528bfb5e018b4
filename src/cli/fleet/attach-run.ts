/** @module Implements `conn3x runs attach` and `conn3x runs approve`, which show a run like the command that started it. */
import { hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { RunAwaitingApply } from "../../engine/index.ts";
import {
  BackendError,
  describeFailure,
  describeWorkflow,
  finishApply,
  followRun,
  loadSigner,
  type RunDescription,
  type RunHandle,
  readBundledRequest,
  rethrowTrustError,
  type Signer,
  signApproval,
  WorkflowRunHandle,
} from "../../fleet/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";
import { checkApprovalInput, showApply } from "../plan-and-apply.ts";
import { promptForApproval } from "../terminal/approval.ts";
import { withDocument } from "../terminal/report-output.ts";
import { openView, type RunOutputView } from "../terminal/run-view.ts";
import { openDirectoryStorage, withTemporal } from "./fleet-directory.ts";
import type { FollowOption } from "./worker-options.ts";

type ApproveOption = FollowOption | BooleanOptionSpec<"auto-approve"> | SingleValueOptionSpec<"signing-key">;

/** The person who approves a run. */
interface Approver {
  loadSigner(): Promise<Signer>;
  confirm(view: RunOutputView, workspace: string): Promise<boolean>;
}

export const runRunsAttach = (context: CommandContext<FollowOption>): Promise<ExitCode> =>
  attach(context, undefined);

export async function runRunsApprove(context: CommandContext<ApproveOption>): Promise<ExitCode> {
  const { options, terminal, args } = context;
  const prompt = {
    command: "Approval",
    subject: "Run",
    question: `Do you want to approve the run ${args[0]}?`,
    explanation: "The workers will perform the actions described above.",
    skipOption: "-auto-approve",
  } as const;
  const problem = checkApprovalInput(options, terminal.interactive, prompt);
  if (problem !== undefined) {
    terminal.report([problem]);
    return 1;
  }
  return attach(context, {
    loadSigner: () => loadSigner(process.env, options.value("signing-key")).catch(rethrowTrustError),
    confirm: async (view, workspace) =>
      options.flag("auto-approve") ||
      promptForApproval(view.terminal, {
        ...prompt,
        question: `Do you want to approve the run ${args[0]} in the workspace "${workspace}"?`,
      }),
  });
}

/** Follows a run. No signal handler is installed, so Ctrl-C ends this process and leaves the run alone. */
const attach = (context: CommandContext<FollowOption>, approver: Approver | undefined): Promise<ExitCode> =>
  withDocument({ ...context, acts: true }, async (terminal, publish) => {
    const view = openView({ ...context, terminal }, publish);
    return withTemporal({ ...context, terminal: view.terminal }, async (temporal, directory) => {
      const description = await describeWorkflow(temporal, context.args[0]!);
      const { run, zones } = description;
      const signer = await approver?.loadSigner();
      await using storage = await openDirectoryStorage(directory, run.workspace);
      const { objects } = storage;
      if (approver !== undefined && !mayBeApproved(description)) {
        const { code, summary, detail } = await describeFailure(
          { code: "run-not-awaiting-approval" },
          run,
          objects,
        );
        throw new BackendError(code, summary, detail);
      }
      const sign = (plan: string) =>
        signApproval(signer!, run, plan, description.status.completedStages).catch(rethrowTrustError);
      const workflow = new WorkflowRunHandle({ temporal, run, zones, storage, sign });
      const handle: RunHandle = {
        poll: () => workflow.poll(),
        approve: async (plan) => (approver === undefined ? undefined : workflow.approve(plan)),
        cancel: async () => {},
        close: () => workflow.close(),
      };
      const request = await readBundledRequest(objects, run).catch(rethrowTrustError);
      const project = { ...directory, variableOptions: [], statePath: undefined };
      const { signal } = new AbortController();
      const followed = await followRun({
        ...{ handle, storage, request, project, signal },
        events: view.events,
        // A worker does this too, but only after a delay in which the schedules would count as outdated.
        ...(approver && { onApplyFinished: ({ result }) => finishApply(objects, request, result) }),
      });
      return await showRun(followed, description, view, approver).finally(handle.close);
    }).finally(view.close);
  });

const mayBeApproved = ({ operation, status }: RunDescription): boolean =>
  operation === "apply" && (status.phase === "planning" || status.phase === "awaiting_approval");

async function showRun(
  followed: RunAwaitingApply,
  description: RunDescription,
  view: RunOutputView,
  approver: Approver | undefined,
): Promise<ExitCode> {
  const { plan } = followed;
  const diagnostics = [...followed.diagnostics, ...(plan?.diagnostics ?? [])];
  view.report(diagnostics);
  if (plan === undefined) return 1;
  view.planned(plan);
  if (description.operation === "plan") return hasErrors(diagnostics) ? 1 : 0;
  const { stages, completedStages } = description.status;
  if (approver !== undefined && completedStages > 0)
    view.report([
      warningDiagnostic(
        "run-partly-applied",
        "Canary batch has been applied",
        `${completedStages} of the ${stages} stages of this plan have ended. To see their results, use "conn3x runs attach ${description.run.id}".`,
      ),
    ]);
  if (approver !== undefined && !(await approver.confirm(view, description.run.workspace))) return 1;
  if (approver === undefined && mayBeApproved(description) && description.status.completedStages === 0)
    view.report([
      warningDiagnostic(
        "run-awaiting-approval",
        "Run is waiting for approval",
        `To approve it, use "conn3x runs approve ${description.run.id}".`,
      ),
    ]);
  return showApply(plan, view, () => followed.apply());
}
