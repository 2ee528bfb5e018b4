/** @module Runs commands of a bundled CLI in this process, which avoids starting Node.js for each command. */
import { createRequire } from "node:module";

/** Runs a command line in the working directory, and returns its exit status and combined output. */
export type Product = (...args: string[]) => Promise<{ readonly status: number; readonly output: string }>;

/** Loads `conn3x-commands.cjs` from an absolute path. Commands must not overlap, because they share the output streams. */
export function loadProduct(bundle: string): Product {
  const { runCli } = createRequire(bundle)(bundle) as { runCli(args: string[]): Promise<number> };
  return async (...args) => {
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
  };
}
