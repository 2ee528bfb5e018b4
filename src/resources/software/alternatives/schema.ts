/** @module Declares the settings of `conn3x_alternatives`. */

import { posix } from "node:path";
import {
  entries,
  hostPath,
  knownEntries,
  matching,
  number,
  onRemove,
  type Planned,
  string,
  stringMap,
  wholeNumber,
} from "../../framework/index.ts";

export type AlternativesSettings = typeof alternativesSettings;

export const alternativesSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the alternatives group, such as `editor` or `java`.",
    check: matching(/^\w[^\s/]*$/, 'a name such as "editor", without a slash'),
  }),
  path: string({
    hostPath: { role: "executed" },
    required: true,
    observed: true,
    description: "The path of the program to select. It must be writable only by trusted users.",
    check: hostPath,
  }),
  link: string({
    // update-alternatives creates predictable temporary names next to a link.
    hostPath: { role: "read", select: (link: string) => [posix.dirname(link)] },
    optional: true,
    description:
      "The path of the generic link, such as `/usr/bin/editor`. If set, the step registers `path` as an alternative when necessary. Otherwise, an unregistered `path` is an error. The directory of the link must be writable only by trusted users.",
    check: hostPath,
  }),
  priority: number({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The priority of the alternative in automatic mode. Defaults to the priority that is already registered, or to 50 for a new alternative.",
    check: wholeNumber(-(2 ** 31)),
  }),
  followers: stringMap({
    hostPath: [
      { role: "executed" },
      { role: "read", select: (links) => knownEntries(links).map(([link]) => posix.dirname(link)) },
    ],
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      'Secondary links that are switched together with the generic link, as a map from link to target, such as `{ "/usr/bin/javac" = "/opt/jdk/bin/javac" }`. If unset, the registered links are kept.',
    check: entries(hostPath, hostPath),
  }),
  on_remove: onRemove,
};

/** Returns the paths of the secondary links, as far as they are known. */
export const listFollowerLinks = ({
  followers,
}: Pick<Planned<AlternativesSettings>, "followers">): readonly string[] =>
  knownEntries(followers).map(([link]) => link);
