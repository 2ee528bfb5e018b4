/** @module Declares the settings of `conn3x_systemd_unit`. */
import { bool, matching, onRemove, string } from "../../framework/index.ts";
import { userScopeSetting } from "../service/user-scope.ts";

export type UnitSettings = typeof unitSettings;

export const unitSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name of the unit, including its type suffix, such as `web.service`, `web.socket` or the template `worker@.service`.",
    check: matching(
      /^[\w:\\][\w:.\\-]*(?:@[\w:.\\-]*)?\.(?:service|socket|timer|path|mount|automount|swap|slice|target)$/,
      'a unit name with a type suffix, such as "web.service"',
    ),
  }),
  drop_in: string({
    optional: true,
    identity: true,
    description:
      "The name of a drop-in file, without `.conf`. If set, `content` extends the existing unit instead of replacing its unit file. Settings such as `ListenStream`, `OnCalendar` and `ExecStart` add to a list unless an empty assignment comes first, and the plan shows the values that stay in effect.",
    check: matching(/^\w[\w.-]*(?<!\.conf)$/, 'a name without ".conf", such as "override"'),
  }),
  user_scope: userScopeSetting,
  content: string({
    required: true,
    observed: true,
    description:
      "The content of the unit file or drop-in. Every user on the host can read it, so a sensitive value is an error. Keep secrets in an `EnvironmentFile`.",
    check: (content) =>
      /^\s*\[.+\]/m.test(content) ? undefined : "must contain a section such as [Service]",
  }),
  enabled: bool({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description: "Whether the unit starts at boot. If unset, the unit is neither enabled nor disabled.",
  }),
  running: bool({
    optional: true,
    showsAvailability: true,
    inImage: null,
    observed: true,
    keepsOnHost: "value",
    description: "Whether the unit is running. If unset, the unit is neither started nor stopped.",
  }),
  on_remove: onRemove,
};
