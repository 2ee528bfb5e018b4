/**
 * @module Settings of `conn3x_reboot`.
 */
import { bool, number, stepTriggers, string } from "../../framework/index.ts";

/** Seconds. */
export const standardTimeout = 600;

export type RebootSettings = typeof rebootSettings;

export const rebootSettings = {
  triggers: stepTriggers,
  only_if_required: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether it only reboots when the host itself reports that it needs to: `/run/reboot-required` of Debian, `needs-restarting` of RPM hosts. Default false.",
  }),
  timeout: number({
    optional: true,
    hostEffect: false,
    description: `Seconds after which the step fails if the host is not back. Default ${standardTimeout}.`,
    check: (value) => (value > 0 ? undefined : "must be more than 0: it is a number of seconds"),
  }),
  boot_id: string({
    computed: true,
    description: "The kernel's boot id after the last reboot; null if there was none.",
  }),
};
