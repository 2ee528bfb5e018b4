/**
 * @module Kills a plug-in's process group when Conn3x exits for any reason, without relying on the plug-in to
 * cooperate.
 */
import { once } from "node:events";
import { startPermittedProgram } from "./start.ts";

/** The watchdog's shell script. It waits until standard input is closed, which also happens if Conn3x is killed. */
const script = 'read -r _; kill -s KILL -- "-$1" || kill -KILL "-$1"; [ -z "$2" ] || rm -rf -- "$2"';

/**
 * Starts a watchdog that kills a process group when Conn3x exits.
 *
 * @param pid the ID of a process that was started with `detached`, which makes it a group leader
 * @param directory a directory to remove after the group has been killed
 * @returns a function that kills the group immediately. Also call it when the process exits, because its ID may be
 *   reused.
 */
export function watchGroup(pid: number, directory = ""): () => Promise<void> {
  const watchdog = startPermittedProgram(
    "/bin/sh",
    ["-c", script, "conn3x-watchdog", String(pid), directory],
    {
      env: { PATH: ["/usr/bin:/bin", process.env.PATH].filter(Boolean).join(":") },
      stdio: ["pipe", "ignore", "ignore"],
      detached: true,
    },
  );
  const done = once(watchdog, "exit").catch(() => undefined);
  return async () => {
    watchdog.stdin?.destroy();
    await done;
  };
}
