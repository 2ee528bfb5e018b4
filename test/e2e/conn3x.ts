/** @module Runs the built CLI as a child process. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import type { CommandOutcome } from "./workflow-suite.ts";

const program = join(import.meta.dirname, "../../dist/conn3x.cjs");

/** Runs the command in a directory, without a terminal. */
export const conn3x = (directory: string, ...args: readonly string[]): Promise<CommandOutcome> =>
  conn3xWithEnvironment(directory, args, {});

/** Runs the command like {@link conn3x}, with additional environment variables. */
export function conn3xWithEnvironment(
  directory: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<CommandOutcome> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [program, ...args], {
      cwd: directory,
      env: { ...process.env, ...environment },
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    child.stdout.on("data", (chunk) => {
      output += chunk;
    });
    child.stderr.on("data", (chunk) => {
      output += chunk;
    });
    child.on("close", (status, signal) =>
      resolve({ status: status ?? 128, output: signal === null ? output : `${output}(${signal})` }),
    );
  });
}
