/** @module Runs `tofu console` or `terraform console` interactively, connected to this process's stdin and stdout. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import { runOnTerminal } from "../program/engine-process.ts";
import { type EngineSessionOptions, openSession } from "../program/engine-session.ts";
import { createPrepareStep } from "../program/prepare-working-directory.ts";
import type { SharedEngineCommandSettings } from "../run/run-engine.ts";

export interface ExternalConsoleOptions
  extends EngineSessionOptions,
    Omit<SharedEngineCommandSettings, "parallelism"> {
  /** The variable values, lowest precedence first. */
  readonly inputs: readonly VariableInput[];
}

export interface ConsoleResult {
  /** The exit status of the engine's console, or 1 if the session could not be opened. */
  readonly status: number;
  readonly diagnostics: readonly Diagnostic[];
}

export async function runEngineConsole(options: ExternalConsoleOptions): Promise<ConsoleResult> {
  const opened = await openSession(options, { prepare: createPrepareStep(options), reads: false });
  if (opened.session === undefined) return { status: 1, diagnostics: opened.problems };
  await using session = opened.session;
  const { program, environment } = session.engine;
  const stateFlag = options.statePath === undefined ? [] : [`-state=${options.statePath}`];
  const args = ["console", ...session.engine.variableArguments, ...stateFlag];
  return { status: await runOnTerminal(program, args, environment), diagnostics: [] };
}
