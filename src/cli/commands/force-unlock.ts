/**
 * @module `conn3x force-unlock`
 */

import type { Context, ExitCode } from "../command.ts";
import type { FlagSpec } from "../command-line/option.ts";
import type { EngineOption, StateOption } from "../command-line/shared-options.ts";
import { reportStateResult, stateRequest } from "../engine-requests.ts";
import { isApproved, nobodyToAsk } from "../terminal/approval.ts";

type UnlockOption = StateOption | EngineOption | FlagSpec<"force">;

export async function runForceUnlock(context: Context<UnlockOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const [lockId = ""] = args;
  const confirm = (stateName: string) => isWanted(context, stateName);
  const result = await engine.forceUnlock({ ...stateRequest(context), lockId, confirm });
  if (result === undefined) return 1;
  if (result.unlocked !== undefined) terminal.out(`The state is unlocked: ${result.unlocked}.\n`);
  return reportStateResult(terminal, result);
}

async function isWanted({ terminal, options }: Context<UnlockOption>, name: string): Promise<boolean> {
  if (options.flag("force")) return true;
  const question = {
    command: "Force-unlock",
    question: "Do you want to end the lock?",
    explanation: `The lock of ${name} will be ended. When a run goes on, both may write the state then.`,
    unasked: "-force",
  } as const;
  if (terminal.interactive) return isApproved(terminal, question);
  terminal.report([nobodyToAsk(question)]);
  return false;
}
