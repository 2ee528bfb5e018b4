/** @module Runs the built CLI. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import type { DiagnosticJson } from "../../src/diagnostics/json.ts";
import { canReuseProcess, runInReusedProcess } from "../support/reused-cli.ts";
import type { CommandOutcome } from "./workflow-suite.ts";

/** The path of the built CLI. */
export const cliFile = join(import.meta.dirname, "../../dist/conn3x.cjs");

/** The path of the built provider. */
export const providerFile = join(import.meta.dirname, "../../dist/provider/terraform-provider-conn3x");

/** Runs the command in a directory, without a terminal. */
export const conn3x = (directory: string, ...args: readonly string[]): Promise<CommandOutcome> =>
  canReuseProcess(directory, args)
    ? runInReusedProcess(directory, args)
    : conn3xWithEnvironment(directory, args, {});

/** Runs the command in a new process, with additional environment variables. */
export function conn3xWithEnvironment(
  directory: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<CommandOutcome> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [cliFile, ...args], {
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

/** The outcome of a command with `-json`, and the diagnostics in its output. */
export interface JsonOutcome extends CommandOutcome {
  readonly diagnostics: readonly DiagnosticJson[];
}

/** Runs the command like {@link conn3x}, with `-json`. */
export async function conn3xJson(directory: string, name: string, ...rest: string[]): Promise<JsonOutcome> {
  const { status, output } = await conn3x(directory, name, "-json", ...rest);
  const lines = output.split("\n").filter((line) => line !== "");
  return { status, output, diagnostics: lines.flatMap((line) => JSON.parse(line).diagnostic ?? []) };
}
