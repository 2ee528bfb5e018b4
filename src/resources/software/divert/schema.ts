/**
 * @module Settings of `conn3x_divert`.
 */

import { bool, string } from "../../../values/schema/schema.ts";
import { hostPath } from "../../framework/paths/checks.ts";
import { absolutePath } from "../../framework/paths/settings.ts";
import { hostResource, onRemove } from "../../framework/settings.ts";

export const divertSchema = hostResource(
  "A local diversion of dpkg: packages install their version of a file under another name, so that a later step can own the path. Removing it moves the package's file back. Only root may have write access to the directories of `path` and `to`.",
  {
    path: absolutePath(() => undefined),
    to: string({
      optional: true,
      observed: true,
      occupies: () => ({ what: "nothing", followsLinks: false }),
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
  },
);
