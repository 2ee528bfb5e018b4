/** @module Applies a circuit configuration with the embedded engine, with `-engine`, or with the plain engine. */
import { expect } from "vitest";
import type { Program } from "../support/program.ts";
import type { Engine } from "./engine.ts";
import type { RunResult, Workspace } from "./workspace.ts";

/**
 * `driven` runs the engine through Conn3x's `-engine` option, and `plain` runs it directly on the compiled files. `saved`
 * does so with a saved plan.
 */
export type Runner = "embedded" | "driven" | "plain" | "saved";

/**
 * Returns a function that writes `main.circuit.hcl`, applies it, asserts the exit status and returns the output. Its
 * further arguments are passed to the apply command.
 *
 * @param env additional environment variables for Conn3x
 */
export function applyWith(
  program: Program,
  engine: Engine,
  workspace: Workspace,
  runner: Runner,
  env: Readonly<Record<string, string>> = {},
) {
  const conn3x = (...args: readonly string[]) =>
    program.run(args, { cwd: workspace.directory, env: { TF_CLI_CONFIG_FILE: "/dev/null", ...env } });
  return async (text: string, expectedStatus = 0, ...args: readonly string[]): Promise<string> => {
    workspace.write("main.circuit.hcl", text);
    if (runner === "plain" || runner === "saved") {
      expect(await conn3x("compile")).toMatchObject({ status: 0 });
      if (text.includes("module ")) await workspace.run(["get"]);
    }
    const option = runner === "driven" ? [`-engine=${engine.program}`] : [];
    const { status, stdout, stderr } = await (runner === "plain"
      ? workspace.apply(...args)
      : runner === "saved"
        ? applySavedPlan(workspace, args)
        : conn3x("apply", "-auto-approve", ...option, ...args));
    expect(status, stdout + stderr).toBe(expectedStatus);
    return stdout + stderr;
  };
}

async function applySavedPlan(workspace: Workspace, args: readonly string[]): Promise<RunResult> {
  const planned = await workspace.run(["plan", "-out=tfplan", "-no-color", ...args]);
  if (planned.status !== 0) return planned;
  const applied = await workspace.apply("tfplan");
  return { ...applied, stdout: planned.stdout + applied.stdout };
}
