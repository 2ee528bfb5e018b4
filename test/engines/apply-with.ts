/** @module Applies a circuit configuration with the embedded engine, with `-engine`, or with the plain engine. */
import { expect } from "vitest";
import type { Program } from "../support/program.ts";
import type { Engine } from "./engine.ts";
import type { Workspace } from "./workspace.ts";

/** `driven` runs the engine through Conn3x's `-engine` option, and `plain` runs it directly on the compiled files. */
export type Runner = "embedded" | "driven" | "plain";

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
    if (runner === "plain") {
      expect(await conn3x("compile")).toMatchObject({ status: 0 });
      if (text.includes("module ")) await workspace.run(["get"]);
    }
    const option = runner === "driven" ? [`-engine=${engine.program}`] : [];
    const { status, stdout, stderr } = await (runner === "plain"
      ? workspace.run(["apply", "-auto-approve", "-no-color", ...args])
      : conn3x("apply", "-auto-approve", ...option, ...args));
    expect(status, stdout + stderr).toBe(expectedStatus);
    return stdout + stderr;
  };
}
