/**
 * @module Runs commands of the built CLI in a process that the commands of one test file share. A small apply then
 * takes 0.07 CPU seconds instead of 0.55, because the code is already loaded and compiled.
 */
import { type ChildProcess, fork } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

const commandsBundle = join(import.meta.dirname, "../../dist/conn3x-commands.cjs");

/** The idle processes, each with its environment as JSON. Commands that overlap get separate processes. */
const idle = new Map<ChildProcess, string>();

/**
 * Checks whether a command leaves its process fit for the next one. Plug-ins, external engines and the restrictions on
 * files and programs last until the process ends, and every command that needs no host sets such restrictions.
 */
export function canReuseProcess(directory: string, [command = "", ...options]: readonly string[]): boolean {
  return (
    ["plan", "apply", "destroy", "drift", "import"].includes(command) &&
    !options.some((option) => /^--?(?:engine(?!=embedded)|no-exec|untrusted|chdir)/.test(option)) &&
    !existsSync(join(directory, "conn3x.json"))
  );
}

/** Runs a command that {@link canReuseProcess} accepts, and returns its exit status and both of its output streams. */
export function runInReusedProcess(
  directory: string,
  args: readonly string[],
): Promise<{ readonly status: number; readonly output: string }> {
  const environment = JSON.stringify(process.env);
  const child = [...idle.keys()].find((one) => idle.get(one) === environment) ?? startProcess();
  idle.delete(child);
  const streams = [child.stdout!, child.stderr!];
  return new Promise((resolve) => {
    let output = "";
    const onClose = (status: number | null) => resolve({ status: status ?? 128, output });
    const onData = (text: string): void => {
      output += text;
      const marker = text.endsWith("\0") && /\0exit (\d+)\0$/.exec(output);
      if (!marker) return;
      for (const stream of streams) stream.off("data", onData);
      idle.set(child.off("close", onClose), environment);
      resolve({ status: Number(marker[1]), output: output.slice(0, marker.index) });
    };
    for (const stream of streams) stream.setEncoding("utf8").on("data", onData);
    child.on("close", onClose).send({ directory, args });
  });
}

/** Ends the idle processes, so that no test file depends on the commands of an earlier one. */
export function stopReusedProcesses(): void {
  for (const child of idle.keys()) child.kill();
  idle.clear();
}

function startProcess(): ChildProcess {
  return fork(join(import.meta.dirname, "cli-server.cjs"), [commandsBundle], {
    execArgv: [],
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
}
