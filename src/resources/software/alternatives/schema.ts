/**
 * @module Settings of `conn3x_alternatives`.
 */

import {
  entries,
  hostPath,
  matching,
  number,
  onRemove,
  string,
  stringMap,
  wholeNumber,
} from "../../framework/index.ts";

export type AlternativesSettings = typeof alternativesSettings;

export const alternativesSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the group of alternatives: `editor`, `java`.",
    check: matching(/^\w[^\s/]*$/, 'a name such as "editor", without a slash'),
  }),
  path: string({
    required: true,
    observed: true,
    description: "The program to select. It must be writable only by root.",
    check: hostPath,
  }),
  link: string({
    optional: true,
    description:
      "The generic link: `/usr/bin/editor`. With it, a `path` that no package has registered is registered; without it, that is an error. Only root may have write access to its directory.",
    check: hostPath,
  }),
  priority: number({
    optional: true,
    observed: true,
    description: "Its priority in automatic mode. Unset: as it is registered, or 50.",
    check: wholeNumber(-(2 ** 31)),
  }),
  followers: stringMap({
    optional: true,
    observed: true,
    description:
      'Links that switch along, with their targets: `{ "/usr/bin/javac" = "/opt/jdk/bin/javac" }`. Unset: as they are registered.',
    check: entries(hostPath, hostPath),
  }),
  on_remove: onRemove,
};
