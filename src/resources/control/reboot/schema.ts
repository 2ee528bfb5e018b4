/**
 * @module Settings of `conn3x_reboot`.
 */
import { bool, number, stepTriggers, string } from "../../framework/index.ts";

/** The default time to wait for a reboot, in seconds. */
export const defaultTimeout = 600;

export type RebootSettings = typeof rebootSettings;

export const rebootSettings = {
  triggers: stepTriggers,
  only_if_required: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to reboot only if the host reports that a reboot is required. Conn3x checks `/run/reboot-required`, `/run/reboot-needed` and `needs-restarting -r`, and whether a newer kernel than the running one is installed. Defaults to `false`.",
  }),
  timeout: number({
    optional: true,
    hostEffect: false,
    description: `The number of seconds to wait for the host to finish rebooting. Defaults to ${defaultTimeout}.`,
    check: (value) => (value > 0 ? undefined : "must be a number of seconds greater than 0"),
  }),
  boot_id: string({
    computed: true,
    recordedAs: null,
    description:
      "The kernel's boot ID after the last reboot. It is null if the step has never rebooted the host.",
  }),
};
