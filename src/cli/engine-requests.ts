/** @module Converts command-line options into requests for the engine, which runs plans, applies and state commands. */

import { type Diagnostic, errorDiagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import {
  type HostConnectionOpener,
  type Project,
  type RunFilterOptions,
  type StateCommandResult,
  splitPatterns,
} from "../engine/index.ts";
import type { FleetRunOptions } from "../fleet/shard-engine/index.ts";
import { parseDuration } from "../values/duration.ts";
import type { CommandContext, ExitCode } from "./command.ts";
import type { BooleanOptionSpec, ParsedOptions } from "./command-line/option.ts";
import type {
  confirmCanary,
  FleetOption,
  LockOption,
  PlanModeOption,
  runOnceOn,
  StateOption,
  streamOutput,
  TargetingOption,
} from "./command-line/shared-options.ts";
import { type ConfigurationWithVariables, readConfiguration } from "./configuration/configuration.ts";
import { collectVariables } from "./configuration/variables.ts";
import { readHistoryPolicy } from "./history/describe-run.ts";
import { withSessions } from "./ssh-sessions.ts";
import type { Terminal } from "./terminal/terminal.ts";

/** Builds the engine's `Project` from the loaded configuration and the `-state`, `-var` and `-var-file` options. */
export const toProject = (
  options: ParsedOptions<StateOption>,
  { configuration, variables }: Pick<ConfigurationWithVariables, "configuration" | "variables">,
): Project => ({
  configuration,
  variables,
  variableOptions: listVariableOptions(options).map((option) => withDecryptedContent(option, variables)),
  statePath: options.value("state"),
});

const listVariableOptions = ({ lists }: ParsedOptions<never>) =>
  lists.filter(({ name }) => name === "var" || name === "var-file");

/** Creates the request fields that supply `-var` and `-var-file` to the `encryption` block. */
export function createEncryptionVariables(options: ParsedOptions<never>) {
  let collected: ReturnType<typeof collectVariables> | undefined;
  // A file may be a pipe, which can be read only once.
  const loadVariables = () => (collected ??= collectVariables(".", process.env, options.lists));
  const loadVariableOptions = () =>
    listVariableOptions(options).map((option) => withDecryptedContent(option, loadVariables().inputs));
  return { hasVariableOptions: listVariableOptions(options).length > 0, loadVariables, loadVariableOptions };
}

function withDecryptedContent(
  option: Project["variableOptions"][number],
  variables: Project["variables"],
): Project["variableOptions"][number] {
  const inputs = variables.filter(({ form, source }) => form === "decrypted" && source === option.value);
  // The file may have been passed twice, but must not set a variable twice.
  const lines = new Set(inputs.map(({ name, text }) => `${name} = ${text}\n`));
  return lines.size === 0 ? option : { ...option, decrypted: [...lines].join("") };
}

/** Returns `-lock-timeout` in milliseconds. The default is 0, which means that the command does not wait. */
export const getLockTimeout = (options: ParsedOptions<LockOption>): number =>
  parseDuration(options.value("lock-timeout") ?? "0s") ?? 0;

/**
 * Collects the values of the targeting options, such as `-limit` and `-tags`. Options that the command does not support
 * are treated as unset.
 */
export function getSelectionNames(options: ParsedOptions<never>): RunFilterOptions {
  const names = (name: Exclude<TargetingOption["name"], "with-earlier">): readonly string[] =>
    options.declaring<TargetingOption>(name)?.list(name) ?? [];
  return {
    target: names("target"),
    circuit: names("circuit"),
    step: splitPatterns(names("step")),
    tags: splitPatterns(names("tags")),
    skipTags: splitPatterns(names("skip-tags")),
    exclude: splitPatterns(names("exclude")),
    withEarlier: options.declaring<TargetingOption>("with-earlier")?.flag("with-earlier") ?? false,
    limit: splitPatterns(names("limit")),
    runOnceOn: options.declaring<typeof runOnceOn>("run-once-on")?.value("run-once-on") ?? "",
  };
}

const confirmsCanary = (options: ParsedOptions<never>): boolean =>
  options.declaring<typeof confirmCanary>("confirm-canary")?.flag("confirm-canary") ?? false;

/** Returns an error if `-confirm-canary` is set for a run that no worker executes. */
export function checkCanaryOption(
  options: ParsedOptions<FleetOption>,
  { configuration }: Project,
): Diagnostic | undefined {
  const usesWorkers = configuration.fleet?.temporal !== undefined && !options.flag("local");
  if (usesWorkers || !confirmsCanary(options)) return undefined;
  return errorDiagnostic(
    "conflicting-options",
    "Conflicting options",
    "The -confirm-canary option needs workers, so it requires a temporal block in the fleet block and cannot be used with -local. Instead, apply to the canary hosts first with -limit.",
  );
}

/** Returns an error if `-drift-only` is set for a run that cannot distinguish repairs from other changes. */
export function checkDriftOnlyOption(
  { options, engine }: Pick<CommandContext<BooleanOptionSpec<"refresh">>, "options" | "engine">,
  { configuration }: Project,
): Diagnostic | undefined {
  if (!options.declaring<PlanModeOption>("drift-only")?.flag("drift-only")) return undefined;
  const conflict = (detail: string) =>
    errorDiagnostic("conflicting-options", "Conflicting options", `The -drift-only option ${detail}`);
  if (!options.flag("refresh")) return conflict("must read the hosts. Remove -refresh=false.");
  if (engine.capabilities.selectsRepairs && configuration.fleet === undefined) return undefined;
  return conflict(
    'requires the embedded engine, and a configuration without a fleet block. Instead, run "conn3x drift", and apply to the drifted hosts with -limit.',
  );
}

export const streamsOutput = (options: ParsedOptions<BooleanOptionSpec<"refresh">>): boolean =>
  options.declaring<typeof streamOutput>("stream")?.flag("stream") === true;

/** Rejects `-stream` if another process would run the steps, or if not all secrets would be known. */
export function checkStreamOption(
  { options, engine }: Pick<CommandContext<BooleanOptionSpec<"refresh">>, "options" | "engine">,
  { configuration }: Project,
): Diagnostic | undefined {
  if (!streamsOutput(options)) return undefined;
  if (engine.capabilities.streamsOutput && configuration.fleet === undefined) return undefined;
  return errorDiagnostic(
    "conflicting-options",
    "Conflicting options",
    "The -stream option requires the embedded engine, and a configuration without a fleet block. Remove it. A failed step still shows the end of its output.",
  );
}

/** Collects the options that decide where a configuration with a `fleet` block runs. */
export const getFleetOptions = (
  options: ParsedOptions<FleetOption>,
  terminal: Terminal,
  poolOptions: NonNullable<FleetRunOptions["poolOptions"]>,
): FleetRunOptions => ({
  isLocal: options.flag("local"),
  signingKey: options.value("signing-key"),
  confirmsCanary: confirmsCanary(options),
  poolOptions,
  readHistoryPolicy: () => readHistoryPolicy(options),
  onSubmitted: (run) =>
    terminal.err(
      `Started run ${run} on the workers. To follow it from another machine, run: conn3x runs attach ${run}\n`,
    ),
});

/**
 * Returns a function that the engine calls when it needs SSH connections to the hosts.
 *
 * @param report receives warnings about the SSH settings
 */
export const createConnector =
  (terminal: Terminal, report: Terminal["report"] = terminal.report): HostConnectionOpener =>
  (work) =>
    withSessions({ terminal, report }, work);

/** Creates the request fields for an operation on the configured backend. */
export const createBackendRequest = ({ terminal, options }: CommandContext<never>) => ({
  ...createEncryptionVariables(options),
  statePath: undefined,
  loadConfiguration: async () => (await readConfiguration({ lists: [] })).configuration,
  connect: createConnector(terminal),
});

/** Creates the request fields that all state operations share. */
export const createStateRequest = (context: CommandContext<StateOption>) => ({
  ...createBackendRequest(context),
  statePath: context.options.value("state"),
});

/** Prints the output and the diagnostics of a state operation, and returns the exit code. */
export function reportStateResult(terminal: Terminal, { output, diagnostics }: StateCommandResult): ExitCode {
  if (output !== undefined) terminal.out(output);
  terminal.report(diagnostics);
  return hasErrors(diagnostics) ? 1 : 0;
}
