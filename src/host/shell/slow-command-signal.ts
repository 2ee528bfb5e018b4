/**
 * @module Lets a script signal that its next command may be slow. Without this signal, a read-only script times out if
 * the host does not respond for 30 seconds.
 */
import { raw, type Script } from "./script.ts";

/**
 * The name of the shell function that a script calls before a slow command to avoid a timeout. A script that changes the
 * host only restarts its timeout with it, so it calls the function whenever it has made progress.
 */
export const slowCommandFunction = "conn3x_slow";

/**
 * Shell code that tells Conn3x not to time out on the next command, which may be slow. It can be used more than once,
 * but not while standard output is redirected.
 */
export const reportSlowRead: Script = raw(
  `! command -v ${slowCommandFunction} >/dev/null || ${slowCommandFunction}`,
);
