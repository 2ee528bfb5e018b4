/** @module Implements `conn3x apply` and its variant `conn3x destroy`. */

import type { CommandContext, ExitCode } from "../command.ts";
import type { autoApprove, PlanModeOption, RunOption } from "../command-line/shared-options.ts";
import { applySavedPlan, planAndApply } from "../plan-and-apply.ts";
import { conflictingModesError, getPlanMode } from "./plan.ts";

export async function runApply(
  context: CommandContext<RunOption | PlanModeOption | typeof autoApprove>,
): Promise<ExitCode> {
  const [path] = context.args;
  if (path !== undefined) return applySavedPlan(context, path);
  switch (getPlanMode(context.options)) {
    case undefined:
      context.terminal.report([conflictingModesError]);
      return 1;
    case "destroy":
      return runDestroy(context);
    case "refresh-only":
      return planAndApply(context, "refresh-only", {
        command: "Refresh",
        question: "Would you like to update the state to reflect the detected changes?",
        explanation: "Conn3x will write these changes to the state without modifying any host.",
      });
    case "normal":
      return planAndApply(context, "normal", {
        command: "Apply",
        question: "Do you want to perform these actions?",
        explanation: "Conn3x will perform the actions described above.",
      });
  }
}

/** Runs `conn3x destroy`, which removes the managed objects from the hosts after the user approves the plan. */
export const runDestroy = (context: CommandContext<RunOption | typeof autoApprove>): Promise<ExitCode> =>
  planAndApply(context, "destroy", {
    command: "Destroy",
    question: "Do you really want to destroy all of these objects?",
    explanation:
      "Conn3x will remove the objects that it created on the hosts, as shown above. There is no undo.",
  });
