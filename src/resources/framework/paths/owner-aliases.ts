/**
 * @module Resolves user and group aliases. Several names can share a numeric ID, but `stat` reports only one of them.
 */

import { raw, type Script, script } from "../../../host/shell/script.ts";
import { ResponseError } from "../fact-query.ts";
import { definiteValue } from "../typed-settings.ts";
import type { PathFacts } from "./path-facts.ts";
import type { MetadataSettings } from "./settings.ts";

/**
 * Returns a script that prints one line for the owner and one for the group. Each line contains the configured name if
 * that name resolves to the object's numeric ID, and is empty otherwise.
 */
export const buildOwnerAliasScript = (
  settings: MetadataSettings,
  { uid, gid, owner, group }: PathFacts,
): Script => {
  const names = findDifferentNames(settings, { owner, group });
  const user =
    names.owner === undefined
      ? raw("")
      : script`[ "$(id -u -- ${names.owner} 2>/dev/null)" = ${uid} ] && printf %s ${names.owner}`;
  const groupScript =
    names.group === undefined
      ? raw("")
      : script`case $(getent group ${names.group} 2>/dev/null) in *:*:${gid}:*) printf %s ${names.group} ;; esac`;
  return script`${user}
echo
${groupScript}
echo`;
};

/** Checks whether the configured owner or group is a different name than the one that the host reports. */
export function hasDifferentOwnerNames(
  settings: MetadataSettings,
  facts: Pick<PathFacts, "owner" | "group">,
): boolean {
  const names = findDifferentNames(settings, facts);
  return names.owner !== undefined || names.group !== undefined;
}

function findDifferentNames(settings: MetadataSettings, facts: Pick<PathFacts, "owner" | "group">) {
  const other = (name: "owner" | "group"): string | undefined => {
    const wanted = definiteValue(settings[name]);
    return wanted === undefined || wanted === facts[name] || /^\d+$/.test(wanted) ? undefined : wanted;
  };
  return { owner: other("owner"), group: other("group") };
}

/**
 * Parses the output of {@link buildOwnerAliasScript} from the start of `stdout`.
 *
 * @returns the facts with the configured names substituted if they are aliases, and the remaining output
 * @throws ResponseError if the output is incomplete
 */
export function takeOwnerAliases<F extends PathFacts>(
  stdout: Buffer,
  facts: F,
): { readonly facts: F; readonly rest: Buffer } {
  const first = stdout.indexOf("\n");
  const second = stdout.indexOf("\n", first + 1);
  if (first < 0 || second < 0)
    throw new ResponseError("could not be read: the host returned incomplete owner and group names");
  const [owner, group] = [stdout.toString("utf8", 0, first), stdout.toString("utf8", first + 1, second)];
  return {
    facts: { ...facts, ...(owner === "" ? {} : { owner }), ...(group === "" ? {} : { group }) },
    rest: stdout.subarray(second + 1),
  };
}
