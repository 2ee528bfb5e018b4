/** @module Runs a bundled CLI. Commands run in this process, which avoids starting Node.js for each of them. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

export interface Product {
  /** Runs a command in the working directory. Commands must not overlap, because they share the output streams. */
  run(args: readonly string[]): Promise<{ readonly status: number; readonly output: string }>;
  /** Runs a command in a child process, and sends it SIGKILL as soon as `shouldKill` returns true. */
  runAndKill(args: readonly string[], shouldKill: () => Promise<boolean>): Promise<void>;
}

/** Loads the CLI from the absolute path of a `dist` directory. */
export function loadProduct(directory: string): Product {
  const bundle = join(directory, "conn3x-commands.cjs");
  const { runCli } = createRequire(bundle)(bundle) as { runCli(args: readonly string[]): Promise<number> };
  return {
    async run(args) {
      const [out, err] = [process.stdout.write, process.stderr.write];
      let output = "";
      const collect = (text: unknown): boolean => {
        output += String(text);
        return true;
      };
      process.stdout.write = collect;
      process.stderr.write = collect;
      try {
        const status = await runCli(args);
        return { status, output };
      } finally {
        process.stdout.write = out;
        process.stderr.write = err;
      }
    },
    async runAndKill(args, shouldKill) {
      const child = spawn(process.execPath, [join(directory, "conn3x.cjs"), ...args], { stdio: "ignore" });
      const closed = once(child, "close");
      while (child.exitCode === null && !(await shouldKill())) await setTimeout(20);
      child.kill("SIGKILL");
      await closed;
    },
  };
}
