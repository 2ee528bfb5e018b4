/** @module Implements `conn3x plan`, which shows the changes that an apply would make. */

import { errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { displayWidth, wrapToString } from "../../diagnostics/terminal-text.ts";
import { ignoreInGit, type Plan, planHasChanges } from "../../engine/index.ts";
import { planJson } from "../../engine/json/index.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { createUrnResolver } from "../../values/urn.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, ParsedOptions, SingleValueOptionSpec } from "../command-line/option.ts";
import { type PlanModeOption, planModes, type RunOption } from "../command-line/shared-options.ts";
import { wereAllHostsReached } from "../render/unrefreshed-hosts.ts";
import { printPlan, withPlan } from "../run-session.ts";

type PlanOption =
  | RunOption
  | PlanModeOption
  | BooleanOptionSpec<"detailed-exitcode" | "show-private">
  | SingleValueOptionSpec<"out" | "plan-json" | "diff">;

export async function runPlan(context: CommandContext<PlanOption>): Promise<ExitCode> {
  const { terminal, options, engine } = context;
  const mode = getPlanMode(options);
  if (mode === undefined) {
    terminal.report([conflictingModesError]);
    return 1;
  }
  const snapshot = options.value("diff");
  const diff =
    snapshot === undefined ? undefined : (await import("../snapshot/diff.ts")).prepareDiff(snapshot, options);
  if (typeof diff === "object") {
    terminal.report([diff]);
    return 1;
  }
  // With `-format=html`, `-out` is the path of the HTML report. Do not save the plan to that path, because a plan file
  // contains secrets.
  const out = options.value("format") === "html" ? undefined : options.value("out");
  const planning = { mode, operation: "OperationTypePlan", saves: out !== undefined } as const;
  return withPlan(context, planning, async (planned) => {
    const { run, plan, configuration, view, interrupts } = planned;
    if (interrupts.signal.aborted) return 1;
    await printPlan(planned);
    diff?.(plan, view.terminal);
    if (out !== undefined) {
      const problems = (await run.save?.(out)) ?? [];
      view.report(problems);
      if (hasErrors(problems)) return 1;
      await ignoreInGit(out, "A saved plan of Conn3x");
      const advice = `Saved the plan to ${out}. To apply exactly this plan, run:`;
      const command = `conn3x apply ${[...engine.selectingOptions, out].join(" ")}`;
      // The command is not wrapped, so that it can be copied.
      const gap = displayWidth(`${advice} ${command}`) > terminal.width ? "\n  " : " ";
      if (!options.flag("json"))
        view.terminal.out(`\n${wrapToString(advice, terminal.width)}${gap}${command}\n`);
    }
    const file = options.value("plan-json");
    if (file !== undefined) {
      try {
        await replaceFile(file, `${planJson(plan, configuration, createUrnResolver(engine.workspace()))}\n`, {
          mode: 0o600,
        });
      } catch (error) {
        view.report([
          errorDiagnostic(
            "plan-write-failed",
            "Failed to write plan file",
            `Could not write ${file}: ${systemErrorSentence(error)}`,
          ),
        ]);
        return 1;
      }
    }
    if (!options.flag("detailed-exitcode")) return 0;
    return planHasChanges(plan) ? 2 : wereAllHostsReached(plan) ? 0 : 3;
  });
}

/** Returns the plan mode that the options select, or undefined if they select several. */
export function getPlanMode(options: ParsedOptions<PlanModeOption>): Plan["mode"] | undefined {
  const [destroys, refreshesOnly] = [options.flag("destroy"), options.flag("refresh-only")];
  if (planModes.filter(({ name }) => options.flag(name)).length > 1) return undefined;
  return destroys ? "destroy" : refreshesOnly ? "refresh-only" : "normal";
}

export const conflictingModesError = errorDiagnostic(
  "conflicting-options",
  "Conflicting options",
  "The -destroy, -refresh-only, -adopt and -drift-only options are mutually exclusive. Use only one of them.",
);
