/** @module Starts the CLI so that a test can kill it at a chosen moment, as a crash or a cancelled CI job would. */
import { spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { expect } from "vitest";

export interface KillableRun {
  /** Resolves to the exit code, or to null after a kill, once all output has been read. */
  readonly exited: Promise<number | null>;
  /** Sends SIGKILL to the CLI alone, without any delay. */
  killNow(): void;
  /**
   * Sends SIGKILL, and waits until the CLI and its child processes have ended.
   * @param withChildren whether to kill the children too, such as OpenTofu. Otherwise they end by themselves.
   */
  kill(withChildren: boolean): Promise<void>;
}

/**
 * Starts the bundled CLI in `file` without a terminal.
 * @param onLine receives each line of standard output, which is otherwise discarded
 */
export function startKillable(
  file: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
  onLine?: (line: string) => void,
): KillableRun {
  const child = spawn(process.execPath, [file, ...args], {
    ...options,
    stdio: ["ignore", onLine === undefined ? "ignore" : "pipe", "ignore"],
  });
  if (onLine !== undefined) createInterface({ input: child.stdout! }).on("line", onLine);
  const exited = new Promise<number | null>((resolve) => child.on("close", resolve));
  return {
    exited,
    killNow: () => void child.kill("SIGKILL"),
    async kill(withChildren) {
      const children = listChildren(child.pid!);
      if (withChildren) for (const pid of children) process.kill(pid, "SIGKILL");
      child.kill("SIGKILL");
      await exited;
      await expect.poll(() => children.filter(isRunning), { timeout: 120_000 }).toEqual([]);
    },
  };
}

/** Returns the state and the parent of a process (proc_pid_stat(5)), or an empty list if it has ended. */
function readStatus(pid: number | string): readonly string[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "utf8");
    return text.slice(text.lastIndexOf(")") + 2).split(" ", 2);
  } catch {
    return [];
  }
}

const listChildren = (parent: number): readonly number[] =>
  readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && readStatus(name)[1] === String(parent))
    .map(Number);

const isRunning = (pid: number): boolean => existsSync(`/proc/${pid}`) && readStatus(pid)[0] !== "Z";
