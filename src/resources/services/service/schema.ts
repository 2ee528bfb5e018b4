/**
 * @module Settings of `conn3x_service`.
 */
import { bool, onRemoveUnused } from "../../framework/index.ts";
import { serviceName } from "./name.ts";

export type ServiceSettings = typeof serviceSettings;

export const serviceSettings = {
  name: { ...serviceName(), identity: true } as const,
  running: bool({
    optional: true,
    computed: true,
    observed: true,
    description: "Whether it runs. Unset: left as it is.",
  }),
  enabled: bool({
    optional: true,
    computed: true,
    observed: true,
    description: "Whether it starts at boot. Unset: left as it is.",
  }),
  masked: bool({
    optional: true,
    computed: true,
    observed: true,
    description:
      "Whether it is masked, so that nothing can start it; only with systemd. Unset: left as it is.",
  }),
  on_remove: onRemoveUnused("it is stopped and disabled"),
};
