/**
 * @module Lets a script announce that its next command may take long. Without that, a host that does not answer a query for
 * half a minute counts as stuck.
 */
import { raw, type Script } from "./script.ts";

/** Name of the shell function. Only the shells that answer queries define it. */
export const slowly = "conn3x_slow";

/** Makes the announcement. It may run any number of times, but not where standard output is redirected. */
export const reportSlowRead: Script = raw(`! command -v ${slowly} >/dev/null || ${slowly}`);
