/**
 * @module Ends a plug-in's process group with Conn3x, however that ends. Nothing depends on the plug-in's good will.
 */
import { once } from "node:events";
import { startPermittedPlugin } from "./start.ts";

/** Waits for the end of its input, which also comes when Conn3x is killed. */
const script = 'read -r _; kill -s KILL -- "-$1" || kill -KILL "-$1"; [ -z "$2" ] || rm -rf -- "$2"';

/**
 * @param pid of a process that was started `detached`, and so leads a group
 * @param directory is removed afterwards
 * @returns kills the group now. Call it when the process exits, too: its number may be given to another.
 */
export function watchGroup(pid: number, directory = ""): () => Promise<void> {
  const watchdog = startPermittedPlugin(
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
