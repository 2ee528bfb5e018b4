/**
 * @module The user that a scheduled job runs as. Neither cron nor systemd complains of a missing one before the job is due.
 */
import { script } from "../../../host/shell/script.ts";
import type { Operation } from "../../framework/operation.ts";
import { quickScript } from "../../framework/operation.ts";

/** Fails the apply where no earlier step has created the user after all. */
export const requireUser = (name: string | undefined): readonly Operation[] =>
  name === undefined || name === "root"
    ? []
    : [
        quickScript(`find the user ${name}`, script`id -u -- ${name}`, {
          advice: "Create the user in an earlier step.",
        }),
      ];
