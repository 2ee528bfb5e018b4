/**
 * @module Runs OpenTofu or Terraform commands. All commands in a run use the same executable, environment and abort
 * signals.
 */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { EventSink } from "../../event.ts";
import { createSubjectResolver } from "../plan/instance-identities.ts";
import type { ExtraDiagnosticFieldsLookup } from "../provider/diagnostic-codes.ts";
import { createJsonOutputParser, type JsonOutputParser } from "../run/json-output-parser.ts";
import { rescueState } from "../run/recover-unsaved-state.ts";
import { createDiagnosticReader } from "./diagnostics.ts";
import { type EngineExecutable, engineEnvironment, queryEnvironment } from "./engine-executable.ts";
import { type ProcessResult, runEngine } from "./engine-process.ts";
import { withKeyVariables } from "./key-variables.ts";
import { stripErrorFormatting } from "./stderr-parser.ts";

/** Runs the OpenTofu or Terraform subcommands, such as `plan` and `show`, that one Conn3x command needs. */
export interface EngineCommandRunner {
  readonly program: EngineExecutable;
  /** The environment variables for the engine's commands. */
  readonly environment: NodeJS.ProcessEnv;
  /** The `-var` and `-var-file` arguments for the commands that evaluate the configuration. */
  readonly variableArguments: readonly string[];
  /**
   * Checks whether the run was interrupted. After an interrupt, no further commands start and their output should be
   * ignored.
   */
  isStopped(): boolean;
  /** Runs a command whose arguments include `-json`, and converts its output to events. */
  stream(args: readonly string[], events: EventSink): Promise<StreamedCommandResult>;
  /** Runs a command and returns its output. */
  run(args: readonly string[], input?: string): Promise<ProcessResult>;
  /** Runs a read-only command and returns its output. The user's `TF_CLI_ARGS` variables are ignored. */
  query(args: readonly string[], input?: string): Promise<ProcessResult>;
}

/** The result of an engine command whose JSON output was streamed as events. */
export interface StreamedCommandResult extends Pick<JsonOutputParser, "diagnostics" | "outputs"> {
  /** The exit status, which is 0 on success. */
  readonly status: number;
}

export interface EngineCommandRunnerOptions {
  readonly program: EngineExecutable;
  readonly configuration: Configuration;
  /** The environment variables (`TF_REATTACH_PROVIDERS`) that point the engine to the running Conn3x provider. */
  readonly environment: NodeJS.ProcessEnv;
  readonly variableArguments: EngineCommandRunner["variableArguments"];
  /** Checks whether a diagnostic is about a whole host, such as a failed connection, rather than one resource. */
  readonly isHostDiagnostic: (diagnostic: Diagnostic) => boolean;
  readonly findUnsentFields: ExtraDiagnosticFieldsLookup;
  readonly signal: AbortSignal | undefined;
  readonly forceSignal: AbortSignal | undefined;
}

export function createProgramRunner({
  program,
  configuration,
  environment,
  variableArguments,
  isHostDiagnostic,
  findUnsentFields,
  signal,
  forceSignal,
}: EngineCommandRunnerOptions): EngineCommandRunner {
  const subjects = createSubjectResolver(configuration);
  const read = createDiagnosticReader(configuration, subjects, {
    isHostDiagnostic,
    findUnsentFields,
  });
  const env = engineEnvironment(environment);
  const complete = (args: readonly string[]) => withKeyVariables(configuration, args, variableArguments);
  return {
    program,
    environment: env,
    variableArguments,
    isStopped: () => signal?.aborted === true,
    async stream(args, events) {
      const lines = createJsonOutputParser({ subjects, read, events });
      const result = await runEngine({
        program,
        args: complete(args),
        environment: env,
        onLine: lines.add,
        signal,
        forceSignal,
      });
      // An interrupted engine is expected to exit without reporting an error.
      const problem = signal?.aborted ? [] : diagnoseUnreportedFailure(program, args, result, lines);
      const rescued = lines.dumpedState === undefined ? [] : [await rescueState(lines.dumpedState)];
      return {
        outputs: lines.outputs,
        diagnostics: [...lines.diagnostics, ...problem, ...rescued],
        status: result.status,
      };
    },
    run: (args, input) =>
      runEngine({ program, args: complete(args), input, environment: env, signal, forceSignal }),
    query: (args, input) =>
      runEngine({
        program,
        args: complete(args),
        input,
        environment: queryEnvironment(environment),
        signal,
        forceSignal,
      }),
  };
}

/**
 * Returns an error if the engine failed without reporting a JSON error. The detail includes any unstructured output.
 */
function diagnoseUnreportedFailure(
  program: EngineExecutable,
  [command]: readonly string[],
  { status, stderr }: ProcessResult,
  { diagnostics, unparsedLines: other }: JsonOutputParser,
): readonly Diagnostic[] {
  if (status === 0 || hasErrors(diagnostics)) return [];
  const output = [...other, stripErrorFormatting(stderr)].join("\n").trim();
  return [
    errorDiagnostic(
      "engine-failed",
      `${program.product} failed`,
      `${program.path} ${command} exited with status ${status}.${output === "" ? "" : `\n\n${output}`}`,
    ),
  ];
}
