/** @module Runs a command of the built CLI that prints JSON, and lets a test watch or kill it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { builtProgram } from "../../../support/program.ts";
import type { RunReport } from "./find-violations.ts";

export interface Client {
  readonly printed: { readonly stdout: string; readonly stderr: string };
  /** Resolves when the command has ended. A command that hangs is killed. */
  readonly ended: Promise<void>;
  isRunning(): boolean;
  kill(): void;
  /** Waits for the end of a command with `-json`, and parses its output. */
  readReport(): Promise<RunReport>;
}

export function startClient(commandLine: string, cwd: string, env: NodeJS.ProcessEnv): Client {
  const child = spawn(process.execPath, [builtProgram.file, ...commandLine.split(" ")], {
    cwd,
    env: { PATH: process.env.PATH, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    timeout: 400_000,
    killSignal: "SIGKILL",
  });
  const printed = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name].setEncoding("utf8").on("data", (text) => {
      printed[name] += text;
    });
  const ended = once(child, "close").then(() => {});
  return {
    printed,
    ended,
    isRunning: () => child.exitCode === null && child.signalCode === null,
    kill: () => void child.kill("SIGKILL"),
    async readReport() {
      await ended;
      const lines = printed.stdout
        .split("\n")
        .slice(0, -1)
        .map((line) => JSON.parse(line));
      const errors = lines.filter(({ diagnostic }) => diagnostic?.severity === "error");
      return {
        status: child.exitCode ?? undefined,
        errors: [...new Set(errors.map(({ diagnostic }) => diagnostic.code))].sort(),
        summary: lines.find(({ changes }) => changes?.operation === "apply")?.changes.conn3x,
      };
    },
  };
}
