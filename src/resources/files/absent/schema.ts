/**
 * @module Settings of `conn3x_absent`.
 */
import { bool } from "../../../values/schema/schema.ts";
import { absolutePath } from "../../framework/paths/settings.ts";
import { hostResource } from "../../framework/settings.ts";

export const absentSchema = hostResource(
  "A path at which nothing may be, such as a package's default site. A file, link or empty directory there is deleted, also when it comes back; of a link never its target. The path is no pattern. Removing the step brings nothing back. What a step has made goes with that step, and needs none of these.",
  {
    path: absolutePath(() => ({ what: "absent", followsLinks: false })),
    recurse: bool({
      optional: true,
      hostEffect: false,
      describe:
        "Whether a directory is deleted with everything in it, unless something is mounted there. Default false: one that is not empty is an error.",
    }),
    exists: bool({
      computed: true,
      observed: true,
      follows: ["path"],
      describe: "Whether something is at the path: false after an apply.",
    }),
  },
);
