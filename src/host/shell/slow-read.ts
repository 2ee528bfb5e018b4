/**
 * @module Lets a script signal that its next command may be slow. Without this signal, a query times out if the host
 * does not respond for 30 seconds.
 */
import { raw, type Script } from "./script.ts";

/** The name of the shell function that signals a slow read. It is defined only in the shells that run queries. */
export const slowReadFunction = "conn3x_slow";

/** Signals that the next command may be slow. It can run repeatedly, but not while standard output is redirected. */
export const reportSlowRead: Script = raw(
  `! command -v ${slowReadFunction} >/dev/null || ${slowReadFunction}`,
);
