/** @module Runs a CLI command from the sources in this process, which is much cheaper than starting the built CLI. */
import { parseCommandLine } from "../../../src/cli/command-line/command-line.ts";
import { commandSet } from "../../../src/cli/commands.ts";
import { processTerminal } from "../../../src/cli/terminal/terminal.ts";
import type { DiagnosticJson } from "../../../src/diagnostics/json.ts";
import { embeddedEngine } from "../../../src/engine/index.ts";

/** The exit status of a command, and the diagnostics in its `-json` output. */
export interface JsonOutcome {
  readonly status: number;
  readonly diagnostics: readonly DiagnosticJson[];
  /** The complete output. */
  readonly output: string;
}

/** Runs a command with `-json` in a directory. Commands must not overlap, because they share the working directory. */
export async function runInProcess(directory: string, name: string, ...rest: string[]): Promise<JsonOutcome> {
  const parsed = parseCommandLine([name, "-json", ...rest], commandSet);
  if (parsed.kind !== "command") throw new Error(`invalid command line: ${JSON.stringify(parsed)}`);
  let output = "";
  const terminal = {
    ...processTerminal(false),
    json(text: string) {
      output += text;
    },
  };
  const cli = { commandSet, run: () => Promise.reject(new Error(`${name} started another command`)) };
  const run = await parsed.command.load();
  const previous = process.cwd();
  process.chdir(directory);
  try {
    const status = await run({
      terminal,
      options: parsed.options,
      args: parsed.args,
      commandLine: parsed.commandLine,
      engine: embeddedEngine,
      cli,
    });
    const lines = output.split("\n").filter((line) => line !== "");
    return { status, output, diagnostics: lines.flatMap((line) => JSON.parse(line).diagnostic ?? []) };
  } finally {
    process.chdir(previous);
  }
}
