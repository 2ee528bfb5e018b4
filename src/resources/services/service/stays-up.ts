/**
 * @module Whether a service that was just acted on is still there a moment later, where a status says so: 0 means that it
 * runs. (systemd reports more, and has a check of its own.)
 */
import { type Script, script } from "../../framework/index.ts";

/** Seconds for a service to die in that cannot read its configuration. */
const graceSeconds = 1;

/**
 * @param status command whose status is that of the service
 * @param isReliable shell condition: whether `status` can be relied on
 */
export const requireStillRunning = (
  unit: string,
  status: Script,
  isReliable: Script,
): Script => script`if ${isReliable}; then
  sleep ${graceSeconds}
  c3x_output=$(${status} </dev/null 2>&1) || {
    printf '%s\n' ${`${unit} was no longer running after ${graceSeconds} second:`} "$c3x_output" >&2
    exit 1
  }
fi`;
