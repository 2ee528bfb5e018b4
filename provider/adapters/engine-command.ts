/**
 * @module Determines why the engine plans an instance that it has not refreshed. The plugin protocol does not
 * distinguish `-refresh=false`, which should not connect to unchanged hosts, from the plan during an apply, which must.
 */
import { readFileSync } from "node:fs";
import type { ApplyPhase } from "../../src/core/index.ts";
import { runProgramSync } from "../../src/platform/process/start.ts";

/** Inspects the command line of the engine that started this process. The result is `possible` if that fails. */
export const detectApplyPhase = (): ApplyPhase => classifyCommand(readEngineArguments(), process.env);

/** Checks whether the engine that started this process is running `validate`. */
export const detectValidation = (): boolean => findCommand(readEngineArguments()) === "validate";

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
export function readEngineArguments(): readonly string[] {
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
