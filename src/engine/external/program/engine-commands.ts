/** @module Runs an external engine's `init`, `validate`, `state`, `workspace` and `force-unlock` commands. */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { arrayAt, isJsonObject } from "../../../values/json/json-tree.ts";
import { createSubjectResolver } from "../plan/instance-identities.ts";
import { mergeJournal } from "../state/external-state.ts";
import { createDiagnosticReader } from "./diagnostics.ts";
import type { EngineExecutable } from "./engine-executable.ts";
import { parseJsonOutput } from "./engine-process.ts";
import {
  type EngineSession,
  type EngineSessionCommandOptions,
  type EngineSessionOptions,
  openSession,
} from "./engine-session.ts";
import {
  compileFiles,
  createPrepareStep,
  initialise,
  needsInitialising,
} from "./prepare-working-directory.ts";
import { parseEngineErrors } from "./stderr-parser.ts";

/**
 * Generates the `.tf` files and runs `tofu init` or `terraform init`. If the configuration has errors, they are
 * returned and `init` does not run.
 *
 * @param initOptions additional options for `init`
 */
export async function prepareEngine(
  options: EngineSessionOptions,
  initOptions: readonly string[],
): Promise<{ readonly program?: EngineExecutable; readonly diagnostics: readonly Diagnostic[] }> {
  const use = { ...compileFirst(options.configuration), reads: false, isInit: true };
  const opened = await openSession(options, use);
  if (opened.session === undefined) return { diagnostics: opened.problems };
  await using session = opened.session;
  const diagnostics = await initialise(session.engine, initOptions);
  return { program: session.engine.program, diagnostics };
}

/** Runs the engine's `validate` on the compiled configuration, which also checks the resources of other providers. */
export async function validateWithEngine(options: EngineSessionOptions): Promise<readonly Diagnostic[]> {
  const { configuration } = options;
  const opened = await openSession(options, {
    ...compileFirst(configuration),
    reads: false,
    wrapProvider: (provider) => ({ ...provider, isValidating: () => true }),
  });
  if (opened.session === undefined) return opened.problems;
  await using session = opened.session;
  const { stdout, stderr, status } = await session.engine.query(["validate", "-json"]);
  const json = parseJsonOutput(stdout);
  if (!isJsonObject(json)) return commandFailureErrors(session, "validate", { status, stderr });
  const read = createDiagnosticReader(configuration, createSubjectResolver(configuration), {
    findUnsentFields: session.attached.findUnsentFields,
  });
  return arrayAt(json, "diagnostics").map(read).filter(isRelevantDiagnostic);
}

const isRelevantDiagnostic = ({ summary }: Diagnostic): boolean =>
  summary !== "Provider development overrides are in effect";

/**
 * Returns a setup hook that writes the generated `.tf` files before OpenTofu or Terraform runs. A write error aborts
 * the command.
 */
const compileFirst = (configuration: Configuration) => ({ prepare: () => compileFiles(configuration) });

export interface StateCommand {
  /** The subcommand (`rm`, `mv` or `push`), followed by its options. */
  readonly subcommand: readonly string[];
  readonly args: readonly string[];
  /** The state to push. It is passed on standard input to avoid writing an unencrypted copy to disk. */
  readonly input?: string;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
}

/** The result of an engine command. */
export interface EngineCommandOutput {
  /** The command's standard output. */
  readonly output: string;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Runs `state rm`, `state mv` or `state push` with OpenTofu or Terraform. The `.tf` files are regenerated only if
 * `init` has to run first. Otherwise the command works even if the configuration has errors.
 */
export function changeEngineState(
  options: EngineSessionOptions,
  { subcommand: words, args, input, lockTimeout }: StateCommand,
): Promise<EngineCommandOutput> {
  const { configuration, statePath, loadVariables } = options;
  const prepare = needsInitialising(configuration)
    ? createPrepareStep({ ...options, lockTimeout })
    : () => () => mergeJournal({ configuration, variables: loadVariables ?? [], statePath }, lockTimeout);
  const stateFlag = statePath === undefined ? [] : [`-state=${statePath}`];
  const files = input === undefined ? [] : ["-"];
  const command = ["state", ...words, `-lock-timeout=${lockTimeout}ms`, ...stateFlag, ...args, ...files];
  return runInSession(options, prepare, command, input);
}

/**
 * Runs `force-unlock` or a `workspace` subcommand with OpenTofu or Terraform. Unlike other state commands, these do not
 * first recover the unsaved changes of a killed run, because that requires the lock of the selected workspace.
 */
export function runWithoutRecovery(
  options: EngineSessionOptions,
  command: readonly string[],
): Promise<EngineCommandOutput> {
  const { configuration } = options;
  const prepare = needsInitialising(configuration) ? () => compileFiles(configuration) : undefined;
  return runInSession(options, prepare, command);
}

async function runInSession(
  options: EngineSessionOptions,
  prepare: EngineSessionCommandOptions["prepare"],
  command: readonly string[],
  input?: string,
): Promise<EngineCommandOutput> {
  const opened = await openSession(options, { ...(prepare && { prepare }), reads: false });
  if (opened.session === undefined) return { output: "", diagnostics: opened.problems };
  await using session = opened.session;
  const { status, stdout, stderr } = await session.engine.run(command, input);
  const name = command.slice(0, command[0] === "state" ? 2 : 1).join(" ");
  return {
    output: stdout,
    diagnostics: status === 0 ? [] : commandFailureErrors(session, name, { status, stderr }),
  };
}

/** Returns the errors for an engine command that failed or was interrupted. */
export const commandFailureErrors = (
  { engine: { program, isStopped } }: EngineSession,
  command: string,
  { status, stderr }: { readonly status: number; readonly stderr: string },
): readonly Diagnostic[] =>
  parseEngineErrors(
    stderr,
    errorDiagnostic(
      isStopped() ? "run-interrupted" : "engine-failed",
      isStopped() ? "Command interrupted" : `${program.product} failed`,
      `${program.path} ${command} exited with status ${status}.`,
    ),
  );
