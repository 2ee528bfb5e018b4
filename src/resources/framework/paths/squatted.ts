/**
 * @module Refuses an object, or a parent directory, that another user owns in a world-writable sticky directory such as `/tmp`.
 * Any user can create it there in advance, and then controls its content and its ACL. A step accepts it only if it names that user
 * as the owner. The kernel applies a similar rule to files: `fs.protected_regular` in proc_sys_fs(5).
 */

import { type Script, script } from "../../../host/shell/script.ts";
import { squattedReason, squattedTest } from "../../../host/shell/walk/squatted-test.ts";
import type { Refusal } from "../operation.ts";
import type { Sections } from "../sections.ts";
import type { PathFacts } from "./path-facts.ts";
import { isPrincipal, type MetadataSettings } from "./settings.ts";

/** The owner of an object, and whether the object or one of its parents is squatted. */
export type Squatter = Pick<PathFacts, "squatted" | "parentSquatter" | "owner" | "uid">;

/** After `walk`, in a query with sections: reports the owner of the working directory or a parent that is squatted. */
export const reportSquatter: Script = script`${squattedTest}
if c3x_is_squatted .. .; then c3x_section squatter "$(c3x_stat "%u:$c3x_f_names" .)"
elif [ -n "$c3x_squatted_dir" ]; then c3x_section squatter "$(c3x_stat "%u:$c3x_f_names" "$c3x_squatted_dir")"; fi`;

/** Returns the owner that {@link reportSquatter} reported, or undefined if the directory is not squatted. */
export function parseSquatter(record: Sections): Squatter | undefined {
  const [uid, owner] = record.get("squatter")?.split(/[:\n]/) ?? [];
  return owner === undefined ? undefined : { squatted: true, uid: Number(uid), owner };
}

/**
 * Returns a description of the squatted entry on a path, such as `/tmp/app (owner eve, uid 1002)`, or undefined if there is none.
 *
 * @param owner the name or uid of a user whose entries are accepted
 */
export function findSquatted(
  path: string,
  facts: Squatter | undefined,
  owner: string | undefined,
): string | undefined {
  const squatter = facts?.parentSquatter ?? (facts?.squatted && facts);
  if (!squatter || (owner !== undefined && isPrincipal(owner, squatter.owner, squatter.uid)))
    return undefined;
  const subject = squatter === facts ? path : `a parent directory of ${path}`;
  return `${subject} (owner ${squatter.owner}, uid ${squatter.uid})`;
}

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
  const squatted = findSquatted(path, facts, owner);
  if (squatted === undefined) return undefined;
  return {
    do: "refuse",
    code: "untrusted-path-owner",
    summary: "Path belongs to another user",
    detail: `On the host, ${squatted} ${squattedReason(ownerSetting)}.`,
  };
}

/**
 * Like {@link refuseSquatted}, for a step that writes a file. With `owner`, the step replaces another user's file with a new one,
 * so only the parent directories matter. An owner that is not known yet is accepted.
 */
export function refuseSquattedFile(
  path: string,
  facts: Squatter | undefined,
  { owner }: MetadataSettings,
): Refusal | undefined {
  if (owner === null) return refuseSquatted(path, facts, undefined);
  return typeof owner === "string" && facts?.parentSquatter ? refuseSquatted(path, facts, owner) : undefined;
}
