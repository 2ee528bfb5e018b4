/** @module Determines the stages that need a further approval, for `-confirm-canary`. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Approval } from "./protocol.ts";
import type { FleetRunRequest } from "./run-request.ts";

interface ScheduledPlan {
  readonly schedule: {
    readonly batchStarts: readonly { readonly circuit: string; readonly stage: number }[];
  };
}

/** Returns the stage that follows the first batch of each rollout, in ascending order. */
export const listApprovalStages = (
  { confirmsCanary }: Pick<FleetRunRequest, "confirmsCanary">,
  { schedule: { batchStarts } }: ScheduledPlan,
): readonly number[] =>
  batchStarts
    .filter(
      (start) => confirmsCanary && start === batchStarts.find(({ circuit }) => circuit === start.circuit),
    )
    .map(({ stage }) => stage);

/** Refuses an earlier approval, which someone with access to Temporal could reuse for the stages after a canary batch. */
export const checkApprovalStage = (
  approvalStages: readonly number[],
  stage: number,
  approval: Approval,
): Diagnostic | undefined =>
  (approval.stage ?? 0) === (approvalStages.findLast((first) => first <= stage) ?? 0)
    ? undefined
    : errorDiagnostic(
        "stage-not-approved",
        "Stage is not approved",
        `The worker received stage ${stage + 1} with the approval of another part of the rollout, and has refused it. Check who else can start workflows in the Temporal namespace.`,
      );
