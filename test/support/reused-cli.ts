/**
 * @module Runs commands of the built CLI in a process that the commands of one test file share. A small apply then
 * takes 0.07 CPU seconds instead of 0.55, because the code is already loaded and compiled.
 */
import { type ChildProcess, fork } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

const commandsBundle = join(import.meta.dirname, "../../dist/conn3x-commands.cjs");

/** The idle processes, each with its settings as JSON. Commands that overlap get separate processes. */
const idle = new Map<ChildProcess, string>();

/**
 * Checks whether a command leaves its process fit for the next one. Plug-ins and the restrictions on
 * files and programs last until the process ends, and every command that needs no host sets such restrictions.
 */
export function canReuseProcess(directory: string, [command = "", ...options]: readonly string[]): boolean {
  return (
    ["plan", "apply", "destroy", "drift", "import", "run"].includes(command) &&
    !options.some((option) => /^--?(?:no-exec|untrusted|chdir)/.test(option)) &&
    !existsSync(join(directory, "conn3x.json"))
  );
}

/** Runs a command that {@link canReuseProcess} accepts, and returns its exit status and both of its output streams. */
export async function runInReusedProcess(
  directory: string,
  args: readonly string[],
): Promise<{ readonly status: number; readonly output: string }> {
  const server = { bundle: commandsBundle, env: process.env, mergesStreams: true };
  const { status, stdout, stderr } = await runOnServer(server, directory, args);
  return { status, output: stdout + stderr };
}

/** The settings of a reused process. Only commands with equal settings share one. */
interface ServerSettings {
  /** The path of `conn3x-commands.cjs`. */
  readonly bundle: string;
  readonly env: NodeJS.ProcessEnv;
  /** Whether standard error is written to standard output, which keeps their order. */
  readonly mergesStreams: boolean;
}

/** Like {@link runInReusedProcess}, for any bundle and environment. */
export function runOnServer(
  settings: ServerSettings,
  directory: string,
  args: readonly string[],
): Promise<{ readonly status: number; readonly stdout: string; readonly stderr: string }> {
  const key = JSON.stringify(settings);
  const child = [...idle.keys()].find((one) => idle.get(one) === key) ?? startProcess(settings);
  idle.delete(child);
  const names = ["stdout", "stderr"] as const;
  return new Promise((resolve) => {
    const output = { stdout: "", stderr: "" };
    const ended = new Set<string>();
    const onClose = (status: number | null) => resolve({ status: status ?? 128, ...output });
    for (const name of names)
      child[name]!.setEncoding("utf8").on("data", (text: string) => {
        output[name] += text;
        const marker = text.endsWith("\0") && /\0exit (\d+)\0$/.exec(output[name]);
        if (!marker) return;
        output[name] = output[name].slice(0, marker.index);
        if (ended.add(name).size < names.length) return;
        for (const one of names) child[one]!.removeAllListeners("data");
        idle.set(child.off("close", onClose), key);
        resolve({ status: Number(marker[1]), ...output });
      });
    child.on("close", onClose).send({ directory, args });
  });
}

/** Ends the idle processes, so that no test file depends on the commands of an earlier one. */
export function stopReusedProcesses(): void {
  for (const child of idle.keys()) child.kill();
  idle.clear();
}

function startProcess({ bundle, env, mergesStreams }: ServerSettings): ChildProcess {
  return fork(join(import.meta.dirname, "cli-server.cjs"), [bundle, String(mergesStreams)], {
    env,
    execArgv: [],
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
}
