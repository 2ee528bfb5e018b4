/**
 * @module Names that share a number with the one that a host reports: a user or group is the number, and `stat` prints one
 * of its names.
 */

import { raw, type Script, script } from "../../../host/shell/script.ts";
import { AnswerError } from "../reading.ts";
import { definite } from "../typed-settings.ts";
import type { PathFacts } from "./path-facts.ts";
import type { MetadataSettings } from "./settings.ts";

/** Prints a line for the owner and one for the group: the wanted name where it is that of the number, else nothing. */
export const askNames = (settings: MetadataSettings, { uid, gid, owner, group }: PathFacts): Script => {
  const names = otherNames(settings, { owner, group });
  const user =
    names.owner === undefined
      ? raw("")
      : script`[ "$(id -u -- ${names.owner} 2>/dev/null)" = ${uid} ] && printf %s ${names.owner}`;
  const team =
    names.group === undefined
      ? raw("")
      : script`case $(getent group ${names.group} 2>/dev/null) in *:*:${gid}:*) printf %s ${names.group} ;; esac`;
  return script`${user}
echo
${team}
echo`;
};

/** Whether other names are wanted than those that the host reports. */
export function hasOtherNames(
  settings: MetadataSettings,
  facts: Pick<PathFacts, "owner" | "group">,
): boolean {
  const names = otherNames(settings, facts);
  return names.owner !== undefined || names.group !== undefined;
}

function otherNames(settings: MetadataSettings, facts: Pick<PathFacts, "owner" | "group">) {
  const other = (name: "owner" | "group"): string | undefined => {
    const wanted = definite(settings[name]);
    return wanted === undefined || wanted === facts[name] || /^\d+$/.test(wanted) ? undefined : wanted;
  };
  return { owner: other("owner"), group: other("group") };
}

/**
 * @param stdout begins with what {@link askNames} printed
 * @returns the facts with the wanted names where these mean the same, and the rest of the answer
 * @throws AnswerError when it does not
 */
export function takeNames<F extends PathFacts>(
  stdout: Buffer,
  facts: F,
): { readonly facts: F; readonly rest: Buffer } {
  const first = stdout.indexOf("\n");
  const second = stdout.indexOf("\n", first + 1);
  if (first < 0 || second < 0)
    throw new AnswerError("could not be read: the response about owners is incomplete");
  const [owner, group] = [stdout.toString("utf8", 0, first), stdout.toString("utf8", first + 1, second)];
  return {
    facts: { ...facts, ...(owner === "" ? {} : { owner }), ...(group === "" ? {} : { group }) },
    rest: stdout.subarray(second + 1),
  };
}
