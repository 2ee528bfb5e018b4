/**
 * @module Selects the requirements that pip must be forced to install again. pip keeps an installed project if the
 * version is the same, even if the requirement now names another URL, tag or commit.
 */

import { type Script, script } from "../../framework/index.ts";
import { parseRequirementUrl } from "./requirement.ts";
import { parseProjectName } from "./schema.ts";

const hasUrl = (requirement: string): boolean => parseRequirementUrl(requirement) !== undefined;

/**
 * Returns the elements of `packages` that have a new source: a new URL, or an index instead of a URL.
 *
 * @param includesAllUrls whether unchanged URLs count too, because their content may have changed
 */
export function findChangedSources(
  packages: readonly string[],
  prior: readonly string[],
  includesAllUrls: boolean,
): readonly string[] {
  const hadUrl = new Set(prior.filter(hasUrl).map(parseProjectName));
  return packages.filter((one) =>
    prior.includes(one) ? includesAllUrls && hasUrl(one) : hasUrl(one) || hadUrl.has(parseProjectName(one)),
  );
}

/** A Python program that uses pip's parser to print the URL requirements of a file and its includes, with their hashes. */
const listUrls = `import sys
from pip._internal.network.session import PipSession
from pip._internal.req.req_file import parse_requirements
for one in parse_requirements(sys.argv[1], session=PipSession()):
    if ":/" in one.requirement and not one.constraint and not one.is_editable:
        hashes = (one.options or {}).get("hashes", {})
        print(one.requirement, *("--hash=%s:%s" % (name, value) for name in hashes for value in hashes[name]))`;

/** Returns a script that prints the URL requirements of a requirements file. It needs the variable `environment`. */
export const printUrlRequirements = (file: string): Script =>
  script`"$environment/bin/python" -I -c ${listUrls} ${file}`;
