/** @module Bundles the CLI and the provider from the current sources. */
import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { beforeAll } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { bundleProgram } from "../support/program.ts";
import type { CommandOutcome } from "./workflow-suite.ts";

export interface BundledProgram {
  /** The path of the CLI bundle. It is only available inside tests and hooks. */
  readonly file: string;
  /** Path of the provider. */
  provider(): string;
  /** Runs the command in a directory, without a terminal. */
  run(directory: string, args: readonly string[]): Promise<CommandOutcome>;
}

/** Registers a hook that builds the bundles. Call it at the top level of a test file. */
export function bundledProgram(): BundledProgram {
  let file: string;
  let provider: Awaited<ReturnType<typeof bundleProvider>>;
  beforeAll(async () => {
    [{ file }, provider] = await Promise.all([bundleProgram(), bundleProvider("provider/main.ts")]);
    return () => rmSync(provider.directory, { recursive: true, force: true });
  });
  return {
    get file() {
      return file;
    },
    provider: () => provider.program,
    run: (cwd, args) =>
      new Promise((resolve) => {
        const child = spawn(process.execPath, [file, ...args], { cwd, stdio: ["ignore", "pipe", "pipe"] });
        let output = "";
        for (const stream of [child.stdout, child.stderr]) {
          stream.on("data", (chunk) => {
            output += chunk;
          });
        }
        child.on("close", (status, signal) =>
          resolve({ status: status ?? 128, output: signal === null ? output : `${output}(${signal})` }),
        );
      }),
  };
}
