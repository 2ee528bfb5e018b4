/**
 * @module Asks for approval: always with the same words, and only "yes" counts.
 */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Terminal } from "./terminal.ts";

/** A question to a person. */
export interface ApprovalPrompt {
  /** The command's name as it begins a sentence: `ApplySteps`. */
  readonly command: string;
  readonly question: string;
  readonly explanation: string;
  /** Option that goes without asking. */
  readonly unasked: `-${string}`;
}

/**
 * @param signal ends the asking
 * @returns whether the answer was "yes"; anything else was reported
 */
export async function promptForApproval(
  terminal: Terminal,
  question: ApprovalPrompt,
  signal?: AbortSignal,
): Promise<boolean> {
  const { bold } = terminal.colors;
  terminal.out(
    `\n${bold(question.question)}\n  ${question.explanation}\n  Only 'yes' will be accepted to approve.\n\n`,
  );
  const response = await terminal.ask(`  ${bold("Enter a value:")} `, signal);
  if (response === "yes") return true;
  if (response === undefined && signal?.aborted !== true) terminal.report([approvalRequiredError(question)]);
  terminal.out(`\n${question.command} cancelled.\n`);
  return false;
}

export const approvalRequiredError = ({ command, unasked }: Pick<ApprovalPrompt, "command" | "unasked">) =>
  errorDiagnostic(
    "approval-required",
    `${command} requires approval`,
    `Conn3x cannot prompt for approval because interactive input is not available. Run the command in a terminal, or pass ${unasked} to skip the prompt.`,
  );
