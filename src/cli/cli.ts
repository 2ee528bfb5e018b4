/** @module Parses the command line of `conn3x` and runs the selected command. */

import { existsSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { type Engine, embeddedEngine, selectEngine } from "../engine/index.ts";
import { settingsFile } from "../plugins/settings-file.ts";
import type { ExitCode } from "./command.ts";
import { type ParsedCommandLine, parseCommandLine } from "./command-line/command-line.ts";
import type { OptionSpec, ParsedOptions } from "./command-line/option.ts";
import type { EngineOption, GlobalOption } from "./command-line/shared-options.ts";
import { checkEnvironmentArguments } from "./command-line/tf-cli-args-check.ts";
import { commandSet } from "./commands.ts";
import { checkDirectoryChange, confineCommand } from "./file-access-restrictions.ts";
import { limitPrograms } from "./local-process-policy.ts";
import { routeByFleet } from "./route-by-fleet.ts";
import { processTerminal, type Terminal } from "./terminal/terminal.ts";

// A process that runs unrelated commands from this bundle must forget the secrets of one before it starts the next.
export { clearSecretRegistry } from "../values/secrets/secret-registry.ts";

/** Runs a `conn3x` command line and returns its exit code. `argv` excludes the program name. */
export async function runCli(argv: readonly string[]): Promise<ExitCode> {
  const parsed = parseCommandLine(argv, commandSet);
  const isSet = (name: string): boolean =>
    parsed.kind === "command" && parsed.options.declaring<OptionSpec>(name)?.flag(name) === true;
  const terminal = processTerminal(!isSet("no-color"), isSet("show-sensitive"));
  const status = await dispatchCommand(parsed, terminal);
  // Streams emit write errors asynchronously, so wait for the next iteration of the event loop before checking for
  // them.
  await nextTurn();
  if (!terminal.lost.aborted) return status;
  const problem = terminal.problem();
  if (problem !== undefined) terminal.report([problem]);
  return 1;
}

async function dispatchCommand(parsed: ParsedCommandLine, terminal: Terminal): Promise<ExitCode> {
  if (parsed.kind === "problem") {
    terminal.report([parsed.problem]);
    return 1;
  }
  if (parsed.kind === "help") {
    if (parsed.isRequested) terminal.out(parsed.text);
    else terminal.err(parsed.text);
    return parsed.isRequested ? 0 : 1;
  }
  const { command, options, args, commandLine } = parsed;
  const globals: ParsedOptions<GlobalOption> = options;
  const directory = globals.value("chdir");
  const unsafe = directory === undefined ? undefined : checkDirectoryChange(directory, options);
  if (unsafe !== undefined) {
    terminal.report([unsafe]);
    return 1;
  }
  if (directory !== undefined && !tryChangeDirectory(directory)) {
    const detail = `The directory in -chdir=${directory} does not exist or is not accessible. Check the path and its permissions.`;
    terminal.report([errorDiagnostic("directory-not-found", "Failed to change directory", detail)]);
    return 1;
  }
  const engine = routeByFleet(selectCommandEngine(command.name, options));
  const refused =
    limitPrograms(command, options, engine) ??
    confineCommand(command, options, args) ??
    checkEnvironmentArguments(command, options, engine, process.env);
  if (refused !== undefined) {
    terminal.report([refused]);
    return 1;
  }
  const context = { terminal, options, args, commandLine, engine, cli: { commandSet, run: runCli } };
  if (command.isWithoutConfiguration !== true && existsSync(settingsFile)) {
    const { preparePlugins } = await import("./plugins/load-plugins.ts");
    const problems = await preparePlugins(context);
    if (problems.length > 0) {
      terminal.report(problems);
      return 1;
    }
  }
  const run = await command.load();
  return run(context);
}

/** Returns the engine for a command. `lint` needs one only for `-plan`, which reads the plans of external engines. */
function selectCommandEngine(command: string, options: ParsedOptions<OptionSpec>): Engine {
  const engineOption = options.declaring<EngineOption>("engine");
  const isLint = command === "lint";
  if (engineOption === undefined || (isLint && options.value("plan") === undefined)) return embeddedEngine;
  return selectEngine(engineOption.value("engine"), process.env, isLint ? "tofu" : undefined);
}

function tryChangeDirectory(directory: string): boolean {
  try {
    process.chdir(directory);
    return true;
  } catch {
    return false;
  }
}
