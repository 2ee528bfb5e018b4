/** @module Declares the settings of `conn3x_service`. */
import { bool, networkRollbackSettings, onRemoveKeepByDefault } from "../../framework/index.ts";
import { serviceName } from "./name-setting.ts";
import { userScopeSetting } from "./user-scope.ts";

export type ServiceSettings = typeof serviceSettings;

export const serviceSettings = {
  name: { ...serviceName(), identity: true } as const,
  user_scope: userScopeSetting,
  running: bool({
    optional: true,
    showsAvailability: true,
    inImage: null,
    computed: true,
    observed: true,
    description:
      "Whether the service is running. If unset, the service is neither started nor stopped. If it is `false`, Conn3x warns about active socket, timer and path units that can start the service again.",
  }),
  enabled: bool({
    optional: true,
    computed: true,
    observed: true,
    description:
      "Whether the service starts at boot. If unset, the service is neither enabled nor disabled. A static unit, which has no `[Install]` section and starts only when another unit needs it, satisfies both values. To update the links of an enabled unit when its `[Install]` section changes, write the unit with `systemd_unit`.",
  }),
  masked: bool({
    optional: true,
    computed: true,
    observed: true,
    description:
      "Whether the service is masked, which prevents it from being started. Masking requires systemd. As with `systemctl mask`, masking an alias does not mask the unit behind it. A mask stays if the step is removed, so set this to `false` to remove it. If unset, the service is neither masked nor unmasked.",
  }),
  ...networkRollbackSettings,
  on_remove: onRemoveKeepByDefault("the service is stopped and disabled"),
};
