/** @module Runs external engine commands with a shared program, environment and cancellation signals. */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { EventSink } from "../../event.ts";
import { subjectsOf } from "../plan/subjects.ts";
import type { FindUnsentFields } from "../provider/diagnostic-codes.ts";
import { rescueState } from "../run/rescued-state.ts";
import { readUiLines, type UiLines } from "../run/ui-lines.ts";
import { plainComplaint } from "./complaint.ts";
import { diagnosticReader } from "./diagnostics.ts";
import { type Ended, runEngine } from "./engine-process.ts";
import { type EngineProgram, engineEnvironment, questionEnvironment } from "./program.ts";

/** Runs the engine commands that belong to one Conn3x command. */
export interface ProgramRunner {
  readonly program: EngineProgram;
  /** The environment variables for the engine's commands. */
  readonly environment: NodeJS.ProcessEnv;
  /**
   * Checks whether the run was interrupted. After an interrupt, no further commands start and their output should be
   * ignored.
   */
  isStopped(): boolean;
  /** Runs a command whose arguments include `-json`, and converts its output to events. */
  stream(args: readonly string[], events: EventSink): Promise<Streamed>;
  /** Runs a command and returns its output. */
  run(args: readonly string[], input?: string): Promise<Ended>;
  /** Runs a read-only command and returns its output. The user's `TF_CLI_ARGS` variables are ignored. */
  ask(args: readonly string[], input?: string): Promise<Ended>;
}

/** The result of an engine command whose JSON output was streamed as events. */
export interface Streamed extends Pick<UiLines, "diagnostics" | "outputs"> {
  /** The exit status, which is 0 on success. */
  readonly status: number;
}

export interface ProgramRunnerOptions {
  readonly program: EngineProgram;
  readonly configuration: Configuration;
  /** The environment variables that attach the Conn3x provider. */
  readonly environment: NodeJS.ProcessEnv;
  /** Checks whether a diagnostic applies to a whole host. */
  readonly isOfHost: (diagnostic: Diagnostic) => boolean;
  readonly findUnsentFields: FindUnsentFields;
  readonly signal: AbortSignal | undefined;
  readonly hurry: AbortSignal | undefined;
}

export function createProgramRunner({
  program,
  configuration,
  environment,
  isOfHost,
  findUnsentFields,
  signal,
  hurry,
}: ProgramRunnerOptions): ProgramRunner {
  const subjects = subjectsOf(configuration);
  const read = diagnosticReader(configuration, subjects, { isOfHost, findUnsentFields });
  const env = engineEnvironment(environment);
  return {
    program,
    environment: env,
    isStopped: () => signal?.aborted === true,
    async stream(args, events) {
      const lines = readUiLines({ subjects, read, events });
      const ended = await runEngine({ program, args, environment: env, onLine: lines.add, signal, hurry });
      // An interrupted engine is expected to exit without reporting an error.
      const problem = signal?.aborted ? [] : silentFailure(program, args, ended, lines);
      const rescued = lines.dumped === undefined ? [] : [await rescueState(lines.dumped)];
      return {
        outputs: lines.outputs,
        diagnostics: [...lines.diagnostics, ...problem, ...rescued],
        status: ended.status,
      };
    },
    run: (args, input) => runEngine({ program, args, input, environment: env, signal, hurry }),
    ask: (args, input) =>
      runEngine({ program, args, input, environment: questionEnvironment(environment), signal, hurry }),
  };
}

/**
 * Returns an error if the engine failed without reporting a JSON error. The detail includes any unstructured output.
 */
function silentFailure(
  program: EngineProgram,
  [command]: readonly string[],
  { status, stderr }: Ended,
  { diagnostics, other }: UiLines,
): readonly Diagnostic[] {
  if (status === 0 || hasErrors(diagnostics)) return [];
  const words = [...other, plainComplaint(stderr)].join("\n").trim();
  return [
    errorDiagnostic(
      "engine-failed",
      `${program.product} failed`,
      `${program.path} ${command} exited with status ${status}.${words === "" ? "" : `\n\n${words}`}`,
    ),
  ];
}
