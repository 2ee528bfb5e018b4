/**
 * @module Checks that the user of a scheduled job exists. Neither cron nor systemd reports a missing user until the job
 * is due to run.
 */
import { quickScript, type ScriptOperation, script } from "../../framework/index.ts";

/**
 * Returns an operation that fails the apply if the user does not exist. No check is needed for root or an unset user.
 */
export const requireUser = (name: string | undefined): readonly ScriptOperation[] =>
  name === undefined || name === "root"
    ? []
    : [
        quickScript(`find the user ${name}`, script`id -u -- ${name}`, {
          advice: "Create the user in an earlier step.",
        }),
      ];
