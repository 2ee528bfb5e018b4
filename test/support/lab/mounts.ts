/** @module Unmounts the lab's file systems. */
import { readFileSync } from "node:fs";
import { must, run } from "./run.ts";

/** Unmounts all file systems at or below a directory. The path must not contain whitespace. */
export async function unmountAll(directory: string): Promise<void> {
  const mounts = readFileSync("/proc/self/mountinfo", "utf8")
    .split("\n")
    .map((line) => line.split(" ")[4] ?? "")
    .filter((path) => path === directory || path.startsWith(`${directory}/`));
  // Later mounts may be nested in earlier ones, so they are unmounted first.
  for (const path of mounts.reverse()) {
    // An exiting process may keep the mount busy briefly. A lazy unmount completes once that process has exited.
    if ((await run(["umount", path])).status !== 0) await must(["umount", "--lazy", path]);
  }
}
