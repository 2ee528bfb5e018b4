/**
 * @module Settings of `conn3x_divert`.
 */

import { bool, string } from "../../../values/schema/schema.ts";
import { hostPath } from "../../framework/paths/checks.ts";
import { absolutePath } from "../../framework/paths/settings.ts";
import { onRemove } from "../../framework/settings.ts";

export type DivertSettings = typeof divertSettings;

export const divertSettings = {
  path: absolutePath(() => undefined),
  to: string({
    optional: true,
    observed: true,
    occupies: () => ({ what: "nothing", followsLinks: false }),
    inheritsHostValue: true,
    describe: "Where the package's file goes instead. Default: `PATH.distrib`.",
    check: hostPath,
  }),
  rename: bool({
    optional: true,
    hostEffect: false,
    describe:
      "Whether the file is moved when the diversion is added or removed. Nothing is ever overwritten. Default true.",
  }),
  on_remove: onRemove,
};
