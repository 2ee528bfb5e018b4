/**
 * @module The user that a scheduled job runs as. Neither cron nor systemd complains of a missing one before the job is due.
 */
import { type Operation, quickScript, script } from "../../framework/index.ts";

/** Fails the apply where no earlier step has created the user after all. */
export const requireUser = (name: string | undefined): readonly Operation[] =>
  name === undefined || name === "root"
    ? []
    : [
        quickScript(`find the user ${name}`, script`id -u -- ${name}`, {
          advice: "Create the user in an earlier step.",
        }),
      ];
