/** @module Applies the configuration in a directory with the embedded engine, with `-engine`, or with a plain engine. */
import { dirname } from "node:path";
import { cliFile, conn3x, providerFile } from "../../e2e/conn3x.ts";
import type { Engine } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { startKillable } from "../../support/killable-run.ts";

/** One way to apply. Without an engine, it is the embedded engine. */
export interface Runner {
  readonly engine?: Engine | undefined;
  readonly isPlain?: boolean;
  /** Further options for the plan. */
  readonly options?: readonly string[];
}

export interface ApplyResult {
  /** `refused` means that the compilation or the plan has failed. */
  readonly outcome: "applied" | "refused" | "failed" | "killed";
  readonly output: string;
}

/** Resolves to true when the run is to be killed, and to false if `ended` has settled first. */
export type KillTrigger = (ended: Promise<unknown>) => Promise<boolean>;

/** Applies without a prompt. A plain engine applies a saved plan, as Atlantis does. */
export const runApply = (runner: Runner, directory: string, trigger?: KillTrigger): Promise<ApplyResult> =>
  (runner.isPlain ? applySavedPlan : applyWithConn3x)(runner, directory, trigger);

async function applyWithConn3x(
  { engine, options = [] }: Runner,
  directory: string,
  trigger?: KillTrigger,
): Promise<ApplyResult> {
  const args = [
    "apply",
    "-auto-approve",
    "-no-color",
    ...options,
    ...(engine ? [`-engine=${engine.program}`] : []),
  ];
  const describe = (status: number | null, output: string): ApplyResult => ({
    outcome: status === 0 ? "applied" : /^Plan: /m.test(output) ? "failed" : "refused",
    output,
  });
  if (trigger === undefined) {
    const { status, output } = await conn3x(directory, ...args);
    return describe(status, output);
  }
  let output = "";
  const run = startKillable(cliFile, args, { cwd: directory, env: process.env }, (line) => {
    output += `${line}\n`;
  });
  if (await trigger(run.exited)) {
    await run.kill(true);
    return { outcome: "killed", output };
  }
  const result = describe(await run.exited, output);
  // A killable run discards its errors, which have the advice.
  return result.outcome === "refused" ? applyWithConn3x({ engine, options }, directory) : result;
}

async function applySavedPlan(
  { engine, options = [] }: Runner,
  directory: string,
  trigger?: KillTrigger,
): Promise<ApplyResult> {
  const provider = { directory: dirname(providerFile) };
  const workspace = openWorkspace({ engine: engine!, directory, files: {}, provider });
  const compiled = await conn3x(directory, "compile", "-no-color");
  let { output } = compiled;
  if (compiled.status !== 0) return { outcome: "refused", output };
  for (const args of [["get"], ["plan", "-out=tfplan", ...options]]) {
    const { status, stdout, stderr } = await workspace.run([...args, "-no-color"]);
    output += stdout + stderr;
    if (status !== 0) return { outcome: "refused", output };
  }
  const { pid, result } = workspace.start(["apply", "-no-color", "tfplan"]);
  const isKilled = await trigger?.(result);
  if (isKilled) process.kill(pid, "SIGKILL");
  const { status, stdout, stderr } = await result;
  return {
    outcome: isKilled ? "killed" : status === 0 ? "applied" : "failed",
    output: output + stdout + stderr,
  };
}
