/**
 * @module Defines `conn3x_maintenance_action`, the record of a `maintenance` block on one host.
 *
 * An `after` action is missing from the state both when it is new and when a run left its host in maintenance. The
 * record tells the two cases apart, because it is written after the actions and is never replaced.
 */

import { defineAction, stringList } from "../../framework/index.ts";

export const maintenanceActionKind = defineAction({
  name: "maintenance",
  description:
    "Records that the `after` actions of a `maintenance` block have succeeded on a host at least once. Conn3x generates this resource, and reports that the host is in maintenance if one of the listed actions is missing from the state. The resource does not change the host.",
  example: `step "config" {
  file {
    path    = "/etc/shop.conf"
    content = "workers = 4\\n"
  }
}

maintenance "monitoring" {
  before "mute" {
    command {
      run = "touch /run/shop.muted"
    }
  }

  after "unmute" {
    command {
      run = "rm -f /run/shop.muted"
    }
  }
}`,
  settings: {
    actions: stringList({
      optional: true,
      hostEffect: false,
      description: "The names of the `after` actions, in the form `BLOCK/ACTION`.",
    }),
  },
  id: { from: [], format: () => "maintenance" },
  plan: { modify: () => undefined },
  run: () => [],
});
