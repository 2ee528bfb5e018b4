/**
 * @module Reads the engine's command line, because the plugin protocol does not report the command. For example, a plan
 * with `-refresh=false` should not connect to unchanged hosts, whereas the plan during an apply must.
 */
import { existsSync, readFileSync } from "node:fs";
import type { ApplyPhase } from "../../src/core/index.ts";
import { runProgramSync } from "../../src/platform/process/start.ts";

let engineArguments: readonly string[] | undefined;
function getEngineArguments(): readonly string[] {
  engineArguments ??= readEngineArguments();
  return engineArguments;
}

/** Inspects the command line of the engine that started this process. The result is `possible` if that fails. */
export const detectApplyPhase = (): ApplyPhase => classifyCommand(getEngineArguments(), process.env);

/** Checks whether the engine that started this process is running `validate`. */
export const detectValidation = (): boolean => findCommand(getEngineArguments()) === "validate";

/** Checks whether the engine that started this process is destroying everything, as the cleanup of its `test` command does too. */
export const detectDestroy = (): boolean => isDestroyCommand(getEngineArguments(), process.env);

/** Checks whether an engine command destroys its resources. The parameters are those of {@link classifyCommand}. */
export function isDestroyCommand(args: readonly string[], environment: NodeJS.ProcessEnv): boolean {
  const command = findCommand(args);
  return command === "destroy" || command === "test" || hasFlag("destroy", args, environment);
}

/** Checks whether the engine that started this process generates configuration. It only affects the length of that file. */
export const detectConfigGeneration = (): boolean =>
  /(?:^|\s)--?generate-config-out\b/.test(joinArguments(getEngineArguments(), process.env));

/** Checks whether the engine that started this process only refreshes the state. */
export function detectRefreshOnly(): boolean {
  const args = getEngineArguments();
  return findCommand(args) === "refresh" || hasFlag("refresh-only", args, process.env);
}

/** Checks whether the engine that started this process may replace instances on request. */
export const detectForcedReplacement = (): boolean => mayForceReplacement(getEngineArguments(), process.env);

/** Checks whether an engine command has `-replace`, or is unknown. The parameters are those of {@link classifyCommand}. */
export function mayForceReplacement(args: readonly string[], environment: NodeJS.ProcessEnv): boolean {
  const command = findCommand(args);
  if (command !== "plan" && command !== "apply") return true;
  return /(?:^|[\s"'])--?replace\b/.test(joinArguments(args, environment));
}

const joinArguments = (args: readonly string[], environment: NodeJS.ProcessEnv): string =>
  [...args, environment.TF_CLI_ARGS, environment[`TF_CLI_ARGS_${findCommand(args)}`]].join(" ");

const hasFlag = (name: string, args: readonly string[], environment: NodeJS.ProcessEnv): boolean =>
  new RegExp(`(?:^|\\s)--?${name}(?:=true)?(?:\\s|$)`).test(joinArguments(args, environment));

/**
 * Returns the last argument of the engine's `apply` command, which is the plan file if there is one. The engine starts
 * providers in the directory that `-chdir` selects, so a relative path is also valid in this process.
 */
export function findAppliedPlanFile(): string | undefined {
  const [command, ...operands] = getEngineArguments().filter((word) => /^[^-]/.test(word));
  return command === "apply" ? operands.at(-1) : undefined;
}

/** Checks whether the engine is running `apply`, which also plans unless it has a plan file. */
export const isApplyCommand = (): boolean => detectApplyPhase() === "yes";

/** Checks whether the engine is applying a saved plan. */
export const isApplyingFile = (): boolean => existsSync(findAppliedPlanFile() ?? "");

const findCommand = (args: readonly string[]): string | undefined => args.find((arg) => !arg.startsWith("-"));

/**
 * Classifies an engine command.
 * @param args the arguments, without the name of the program
 * @param environment the engine's environment, whose `TF_CLI_ARGS` variables add arguments
 */
export function classifyCommand(args: readonly string[], environment: NodeJS.ProcessEnv): ApplyPhase {
  const command = findCommand(args);
  if (command === "plan") return "no";
  const all = [...args, environment.TF_CLI_ARGS, environment.TF_CLI_ARGS_apply].join(" ");
  return command === "apply" && !all.includes("-refresh=") ? "yes" : "possible";
}

/** Returns the arguments of the engine that started this process, or an empty list if they are unavailable. */
function readEngineArguments(): readonly string[] {
  try {
    const words =
      process.platform === "linux"
        ? readFileSync(`/proc/${process.ppid}/cmdline`, "utf8").split("\0")
        : runProgramSync("/bin/ps", ["-o", "args=", "-p", String(process.ppid)], {
            encoding: "utf8",
          }).stdout.split(/\s+/);
    return words.slice(1);
  } catch {
    return [];
  }
}
