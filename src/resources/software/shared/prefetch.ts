/** @module Builds the scripts that fetch the content of a replacement before the old object is deleted (rule X14). */

import {
  lines,
  type Operation,
  type PrefetchRequest,
  programCheckFunctions,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import { getTimeout } from "./settings.ts";

type Request = Pick<PrefetchRequest<unknown>, "directory" | "followsChanges"> & {
  readonly desired: Parameters<typeof getTimeout>[0] & { readonly path: string };
};

interface Prefetch {
  /** A script that fetches and verifies the content, and leaves it as `./content`. */
  readonly fetch: Script;
  /** Shell conditions that an earlier step may make true. Until then, the content cannot be fetched. */
  readonly prerequisites?: readonly Script[];
  /** Whether the settings determine the content. Otherwise, it is fetched again if earlier steps could have changed it. */
  readonly isPinned: boolean;
  readonly advice?: string;
}

/** Returns the operation that fetches a step's content in its prefetch directory. */
export const prefetchOperation = (
  { desired, directory, followsChanges }: Request,
  { fetch, prerequisites = [], isPinned, advice }: Prefetch,
): Operation => ({
  do: "script",
  script: lines([
    programCheckFunctions,
    script`cd -- ${directory} && [ -O . ] && umask 077 || exit`,
    ...(followsChanges
      ? [
          raw('c3x_need() { c3x_has "$1" || exit 0; }'),
          ...prerequisites.map((one) => script`${one} || exit 0`),
        ]
      : []),
    fetch,
    ...(followsChanges && !isPinned ? [script`cd -- ${directory} && mv content outdated`] : []),
  ]),
  purpose: `fetch the new content of ${desired.path}`,
  dedicatedChannel: true,
  timeout: getTimeout(desired),
  ...(advice && { advice }),
});

/**
 * Returns a script that links or copies the file that another step has prefetched to `./input`. It ends the prefetch if
 * there is no such file, or if that step runs as another user.
 */
export const takeInput = (directory: string): Script =>
  script`for c3x_input in ${directory}/content ${directory}/outdated; do [ ! -f "$c3x_input" ] || break; done
[ -O ${directory} ] && ! [ -L ${directory} ] && [ -f "$c3x_input" ] || exit 0
ln "$c3x_input" input 2>/dev/null || cp "$c3x_input" input || exit`;

/** Returns the prerequisite that a file exists, or none if its setting is unset. */
export const fileIsPresent = (path: string | null): readonly Script[] =>
  path === null ? [] : [script`[ -e ${path} ]`];
