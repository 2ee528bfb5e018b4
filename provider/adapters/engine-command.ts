/**
 * @module Determines the engine's command, which the plugin protocol does not report. For example, a plan with
 * `-refresh=false` should not connect to unchanged hosts, whereas the plan during an apply must.
 */
import { existsSync, readFileSync } from "node:fs";
import type { EngineRun } from "../../src/core/index.ts";
import { runProgramSync } from "../../src/platform/process/start.ts";
import { once } from "../../src/values/memoize.ts";
import { getFields } from "../../src/values/nested-values.ts";
import type { Value } from "../../src/values/value.ts";
import { type EngineCommand, parseEngineCommand } from "./parse-engine-command.ts";

/** Returns the command of the engine that started this process. Its name is undefined if it cannot be read. */
const getCommand = once((): EngineCommand => parseEngineCommand(readEngineArguments(), process.env));

/** Returns the provider's `applying` setting, which is exact. It is undefined if the configuration lacks it. */
export function readApplying(config: Value | undefined): boolean | undefined {
  const applying = config && getFields(config)?.get("applying")?.data;
  return typeof applying === "boolean" ? applying : undefined;
}

/** Describes the walk that a configuration of the provider starts. */
export function describeRun(config: Value): EngineRun {
  const { applyPhase, plansEverything } = getCommand();
  const applying = readApplying(config) ?? (isApplyingFile() || undefined);
  if (applying === true) return { getApplyPhase: () => "yes" };
  if (applying === false || applyPhase === "no") return { plansEverything };
  return { getApplyPhase: () => applyPhase, isPhaseGuessed: true, plansEverything };
}

export const detectValidation = (): boolean => getCommand().name === "validate";

/** Checks whether the engine generates configuration. It only affects the length of that file. */
export const detectConfigGeneration = (): boolean => getCommand().generatesConfig;

export const detectDestroy = (): boolean => getCommand().isDestroy;

export const detectRefreshOnly = (): boolean => getCommand().isRefreshOnly;

export const detectForcedReplacement = (): boolean => getCommand().mayForceReplacement;

/** Returns the plan file of `apply`. The engine starts providers in the directory of `-chdir`, so a relative path is valid. */
export const findAppliedPlanFile = (): string | undefined => getCommand().planFile;

/** Checks whether the engine is applying a saved plan. */
export const isApplyingFile = (): boolean => existsSync(findAppliedPlanFile() ?? "");

/** Returns the arguments of the engine that started this process, or an empty list if they are unavailable. */
function readEngineArguments(): readonly string[] {
  try {
    const words =
      process.platform === "linux"
        ? readFileSync(`/proc/${process.ppid}/cmdline`, "utf8").split("\0")
        : runProgramSync("/bin/ps", ["-o", "args=", "-p", String(process.ppid)], {
            encoding: "utf8",
          }).stdout.split(/\s+/);
    // Both outputs end with a separator.
    return words.slice(1, -1);
  } catch {
    return [];
  }
}
