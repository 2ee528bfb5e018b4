/** @module Implements `conn3x force-unlock`, which releases a stale state lock. */

import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { EngineOption, StateOption } from "../command-line/shared-options.ts";
import { createStateRequest, reportStateResult } from "../engine-requests.ts";
import { approvalRequiredError, promptForApproval } from "../terminal/approval.ts";

type UnlockOption = StateOption | EngineOption | BooleanOptionSpec<"force">;

export async function runForceUnlock(context: CommandContext<UnlockOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const [lockId = ""] = args;
  const confirm = (stateName: string) => confirmUnlock(context, stateName);
  const result = await engine.forceUnlock({ ...createStateRequest(context), lockId, confirm });
  if (result === undefined) return 1;
  if (result.unlocked !== undefined) terminal.out(`Unlocked the state: ${result.unlocked}.\n`);
  return reportStateResult(terminal, result);
}

async function confirmUnlock(
  { terminal, options }: CommandContext<UnlockOption>,
  name: string,
): Promise<boolean> {
  if (options.flag("force")) return true;
  const question = {
    command: "Force-unlock",
    question: "Do you really want to force-unlock?",
    explanation: `Conn3x will remove the lock on ${name}. If a run is still in progress, two runs could then write the state at the same time.`,
    skipOption: "-force",
  } as const;
  if (terminal.interactive) return promptForApproval(terminal, question);
  terminal.report([approvalRequiredError(question)]);
  return false;
}
