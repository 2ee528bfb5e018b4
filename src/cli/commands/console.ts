/** @module Implements `conn3x console`, which evaluates expressions interactively. */

import { createInterface } from "node:readline";
import type { ExpressionConsole } from "../../engine/index.ts";
import { showValue } from "../../values/format-value.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { EngineOption, StateOption } from "../command-line/shared-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { toProject } from "../engine-requests.ts";

type ConsoleOption = StateOption | EngineOption;

export async function runConsole(context: CommandContext<ConsoleOption>): Promise<ExitCode> {
  const { terminal, options, engine } = context;
  const source = await readConfiguration(options);
  const succeeded = await engine.runConsole({
    project: toProject(options, source),
    diagnostics: source.diagnostics,
    report: terminal.report,
    prompt: async (console) => (await evaluateLines(context, console)) === 0,
  });
  return succeeded ? 0 : 1;
}

/**
 * Evaluates each line of standard input until EOF, `exit` or `quit`. If the input is piped, evaluation also stops at
 * the first error.
 */
async function evaluateLines(
  { terminal }: CommandContext<ConsoleOption>,
  console: ExpressionConsole,
): Promise<ExitCode> {
  const live = process.stdin.isTTY === true;
  using lines = createInterface({
    input: process.stdin,
    ...(live ? { output: process.stdout, prompt: "> " } : {}),
    terminal: live,
  });
  if (live) lines.prompt();
  for await (const line of lines) {
    if (line.trim() === "exit" || line.trim() === "quit") return 0;
    if (line.trim() !== "" && !evaluateLine(terminal, console, line) && !live) return 1;
    if (live) lines.prompt();
  }
  return 0;
}

function evaluateLine(
  terminal: CommandContext["terminal"],
  console: ExpressionConsole,
  line: string,
): boolean {
  const { value, type, diagnostics } = console.evaluate(line);
  terminal.report(diagnostics);
  if (value === undefined) return false;
  terminal.out(`${type ?? showValue(value)}\n`);
  return true;
}
