/** @module Inter-process locks that the kernel releases when the holder exits, even after a crash. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { LabError } from "./run.ts";

export interface Lock {
  release(): Promise<void>;
}

/**
 * Acquires a lock. Node.js has no flock(2), so a flock(1) process holds the lock. Its child reads a pipe from this
 * process and exits when the pipe closes.
 * @param wait whether to wait for the current holder
 * @returns the lock, or undefined if another process holds it and `wait` is false
 */
export async function takeLock(path: string, wait: boolean): Promise<Lock | undefined> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  const holder = spawn(
    "flock",
    [...(wait ? [] : ["--nonblock"]), "--conflict-exit-code", "75", path, "sh", "-c", "echo held; exec cat"],
    { stdio: ["pipe", "pipe", "inherit"], detached: true },
  );
  // The holder is detached because Ctrl-C signals the whole foreground group, and the lock must be held during the
  // cleanup.
  const ended = new Promise<number>((resolve, reject) => {
    holder.on("exit", (code) => resolve(code ?? 1));
    holder.on("error", (cause) => reject(new LabError(`cannot run flock: ${cause.message}`, { cause })));
  });
  const first = await Promise.race([once(holder.stdout, "data").then(() => "held" as const), ended]);
  if (first !== "held") {
    if (first === 75) return undefined;
    throw new LabError(`flock ${path} exited with ${first}`);
  }
  return {
    release: async () => {
      holder.stdin.end();
      await ended;
    },
  };
}

/** Waits for a lock and runs `action` while holding it. */
export async function withLock<T>(path: string, action: () => Promise<T>): Promise<T> {
  const lock = await takeLock(path, true);
  try {
    return await action();
  } finally {
    await lock?.release();
  }
}
