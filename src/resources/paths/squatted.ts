/**
 * @module Refuses an object that another user owns in a world-writable sticky directory such as `/tmp`. Any user can create it
 * there in advance, and then controls its content and its ACL. A step accepts it only if it names that user as the owner.
 * The kernel applies a similar rule to files: `fs.protected_regular` in proc_sys_fs(5).
 */

import { raw, type Script, script } from "../../script/script.ts";
import { squattedTest } from "../../script/walk/squatted-test.ts";
import type { Refusal } from "../operation.ts";
import type { Sections } from "../sections.ts";
import type { PathFacts } from "./path-facts.ts";
import { isPrincipal } from "./settings.ts";

/** The owner of an object, and whether the object is squatted. */
export type Squatter = Pick<PathFacts, "squatted" | "owner" | "uid">;

/** After `walk`, in a query with sections: reports the owner of the working directory if it is squatted. */
export const reportSquatter: Script = script`${squattedTest}
if c3x_is_squatted .. .; then c3x_section squatter "$(c3x_stat "%u:$c3x_names" .)"; fi`;

/** Returns the owner that {@link reportSquatter} reported, or undefined if the directory is not squatted. */
export function parseSquatter(record: Sections): Squatter | undefined {
  const [uid, owner] = record.get("squatter")?.split(/[:\n]/) ?? [];
  return owner === undefined ? undefined : { squatted: true, uid: Number(uid), owner };
}

const reason = (ownerSetting: string): string =>
  `is in a directory that every user can write to, and its owner may have created it in advance. Remove it, choose another path, or set ${ownerSetting} to its current owner if you trust that user`;

/**
 * Returns the refusal for a squatted object, or undefined if the step may use the object.
 *
 * @param owner the user name or uid that the step sets
 * @param ownerSetting the name of that setting, for the message
 */
export function refuseSquatted(
  path: string,
  facts: Squatter | undefined,
  owner: string | undefined,
  ownerSetting = "owner",
): Refusal | undefined {
  if (!facts?.squatted || (owner !== undefined && isPrincipal(owner, facts.owner, facts.uid)))
    return undefined;
  return {
    do: "refuse",
    summary: "Path belongs to another user",
    detail: `On the host, ${path} (owner ${facts.owner}, uid ${facts.uid}) ${reason(ownerSetting)}.`,
  };
}

/**
 * Applies the same rule to the working directory of a script that has `walk` and `c3x_refuse`.
 *
 * @param owner the user name or uid that the step sets
 */
export const requireNotSquatted = (owner: string | undefined): Script => script`${squattedTest}
if c3x_is_squatted .. .${owner === undefined ? raw("") : script` && [ -z "$(find . -prune -user ${owner})" ]`}; then
  c3x_refuse "(owner $(c3x_stat %U .)) "${reason("owner")}
fi`;
