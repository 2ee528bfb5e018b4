/**
 * @module Verifies that an OpenRC or SysV service is still running shortly after a start, restart or reload. systemd
 * reports more details and has a separate check.
 */
import { type Script, script } from "../../framework/index.ts";

/** The number of seconds to wait, so that a service with an invalid configuration has time to exit. */
const graceSeconds = 1;

/**
 * Returns a script that waits briefly and then fails if the service is no longer running.
 *
 * @param status a command that exits with status 0 if the service is running
 * @param isReliable a shell condition that is true if `status` is reliable. Otherwise the check is skipped.
 */
export const requireStillRunning = (
  unit: string,
  status: Script,
  isReliable: Script,
): Script => script`if ${isReliable}; then
  sleep ${graceSeconds}
  c3x_output=$({ ${status}; } </dev/null 2>&1) || {
    printf '%s\n' ${`${unit} was no longer running after ${graceSeconds} second:`} "$c3x_output" >&2
    exit 1
  }
fi`;
