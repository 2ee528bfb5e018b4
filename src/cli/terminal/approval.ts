/** @module Prompts the user for approval. Only the response "yes" is accepted. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Terminal } from "./terminal.ts";

/** The wording of an approval prompt. */
export interface ApprovalPrompt {
  /** The capitalized command name for use in messages, such as `Apply`. */
  readonly command: string;
  /** The capitalized name of the thing that requires approval. The default is the command. */
  readonly subject?: string;
  readonly question: string;
  readonly explanation: string;
  /** The option that skips the prompt, such as `-auto-approve`. */
  readonly skipOption: `-${string}`;
}

/**
 * Prompts for approval and returns true if the user enters "yes". For any other response, prints that the command was
 * cancelled.
 * @param signal cancels the prompt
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
  const response = await terminal.prompt(`  ${bold("Enter a value:")} `, signal);
  if (response === "yes") return true;
  if (response === undefined && signal?.aborted !== true) terminal.report([approvalRequiredError(question)]);
  terminal.out(`\n${question.command} cancelled.\n`);
  return false;
}

/** Creates the error for a command that requires approval when interactive input is not available. */
export const approvalRequiredError = ({
  command,
  subject = command,
  skipOption,
}: Pick<ApprovalPrompt, "command" | "subject" | "skipOption">) =>
  errorDiagnostic(
    "approval-required",
    `${subject} requires approval`,
    `Conn3x cannot prompt for approval because interactive input is not available. Run the command in a terminal, or pass ${skipOption} to skip the prompt.`,
  );
