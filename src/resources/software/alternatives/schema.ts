/**
 * @module Settings of `conn3x_alternatives`.
 */

import { number, string, stringMap } from "../../../values/schema/schema.ts";
import { entries, matching, wholeNumber } from "../../framework/checks.ts";
import { hostPath } from "../../framework/paths/checks.ts";
import { hostResource, onRemove } from "../../framework/settings.ts";

export const alternativesSchema = hostResource(
  "The choice of one program among the alternatives for a name, with `update-alternatives`. It holds when packages bring others of a higher priority. Removing the step returns the name to automatic mode, and unregisters the program if the step registered it.",
  {
    name: string({
      required: true,
      identity: true,
      describe: "Name of the group of alternatives: `editor`, `java`.",
      check: matching(/^\w[^\s/]*$/, 'a name such as "editor", without a slash'),
    }),
    path: string({
      required: true,
      observed: true,
      describe: "The program to select. It must be writable only by root.",
      check: hostPath,
    }),
    link: string({
      optional: true,
      describe:
        "The generic link: `/usr/bin/editor`. With it, a `path` that no package has registered is registered; without it, that is an error. Only root may have write access to its directory.",
      check: hostPath,
    }),
    priority: number({
      optional: true,
      observed: true,
      describe: "Its priority in automatic mode. Unset: as it is registered, or 50.",
      check: wholeNumber(-(2 ** 31)),
    }),
    followers: stringMap({
      optional: true,
      observed: true,
      describe:
        'Links that switch along, with their targets: `{ "/usr/bin/javac" = "/opt/jdk/bin/javac" }`. Unset: as they are registered.',
      check: entries(hostPath, hostPath),
    }),
    on_remove: onRemove,
  },
);
