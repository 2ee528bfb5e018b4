/** @module Implements `conn3x completion`, which prints a shell completion script. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { generateCompletionScript, isShell } from "../command-line/completion-script.ts";

export async function runCompletion({ terminal, args, cli }: CommandContext): Promise<ExitCode> {
  const [shell = ""] = args;
  if (!isShell(shell)) {
    terminal.report([
      errorDiagnostic(
        "unsupported-completion-shell",
        "Unsupported shell",
        `Completion is not available for "${shell}". The supported shells are bash, zsh and fish.`,
      ),
    ]);
    return 1;
  }
  terminal.data(generateCompletionScript(shell, cli.commandSet));
  return 0;
}
