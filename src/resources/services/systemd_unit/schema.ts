/**
 * @module Settings of `conn3x_systemd_unit`.
 */
import { bool, matching, onRemove, string } from "../../framework/index.ts";

export type UnitSettings = typeof unitSettings;

export const unitSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "Name of the unit with its type: `web.service`, `web.socket`, or a template such as `worker@.service`.",
    check: matching(
      /^[\w:\\][\w:.\\-]*(?:@[\w:.\\-]*)?\.(?:service|socket|timer|path|mount|automount|swap|slice|target)$/,
      'the name of a unit with its type, such as "web.service"',
    ),
  }),
  drop_in: string({
    optional: true,
    identity: true,
    description:
      "Name of a drop-in, without `.conf`: `content` then adds to the unit instead of being all of it.",
    check: matching(/^\w[\w.-]*(?<!\.conf)$/, 'a name without ".conf", such as "override"'),
  }),
  content: string({
    required: true,
    observed: true,
    description:
      "Text of the file. Every user of the host can read it: keep secrets in an `EnvironmentFile`.",
    check: (content) => (/^\s*\[.+\]/m.test(content) ? undefined : "must have a section such as [Service]"),
  }),
  enabled: bool({
    optional: true,
    observed: true,
    description: "Whether the unit starts at boot. Unset: left as it is.",
  }),
  running: bool({
    optional: true,
    observed: true,
    description: "Whether the unit runs. Unset: left as it is.",
  }),
  on_remove: onRemove,
};
