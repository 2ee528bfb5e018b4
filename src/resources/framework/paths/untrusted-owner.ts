/**
 * @module Refuses a path if an untrusted user owns the object, or one of its ancestors, in a world-writable sticky
 * directory such as `/tmp`. Any user can create an entry there in advance ("squatting") and then controls its content
 * and ACL. A step only accepts such an entry if it names that user as the owner. The kernel applies a similar rule to
 * files (`fs.protected_regular` in proc_sys_fs(5)).
 */

import { posix } from "node:path";
import { type Script, script } from "../../../host/shell/script.ts";
import { squattedReason, squattingCheckFunctions } from "../../../host/shell/walk/squatting-check.ts";
import type { OperationNeeds, Refusal } from "../operation.ts";
import type { Sections } from "../query-output-sections.ts";
import { needTrustedPath } from "./need-trusted-path.ts";
import type { PathFacts } from "./path-facts.ts";
import { type MetadataSettings, matchesPrincipal } from "./settings.ts";

/**
 * The owner of an object, and whether an untrusted user owns the object or one of its ancestors in a directory such as
 * `/tmp`.
 */
export type EntryOwnership = Pick<PathFacts, "squatted" | "parentSquatter" | "owner" | "uid">;

/**
 * A query script fragment that detects a working directory that an untrusted user may have pre-created, for example
 * under `/tmp`. It prints that user in the `squatter` section. Include it after `walkFunctions`.
 */
export const printUntrustedOwner: Script = script`${squattingCheckFunctions}
if c3x_is_squatted .. .; then c3x_section squatter "$(c3x_stat "%u:$c3x_f_names" .)"
elif [ -n "$c3x_squatted_dir" ]; then c3x_section squatter "$(c3x_stat "%u:$c3x_f_names" "$c3x_squatted_dir")"; fi`;

/** Returns the owner that {@link printUntrustedOwner} printed, or undefined if the directory has no untrusted owner. */
export function parseUntrustedOwner(record: Sections): EntryOwnership | undefined {
  const [uid, owner] = record.get("squatter")?.split(/[:\n]/) ?? [];
  return owner === undefined ? undefined : { squatted: true, uid: Number(uid), owner };
}

/**
 * Describes the entry on a path that an untrusted user owns, such as `/tmp/app (owner eve, uid 1002)`. Returns
 * undefined if there is no such entry.
 *
 * @param owner the name or UID of a user whose entries are accepted
 */
export function describeUntrustedEntry(
  path: string,
  facts: EntryOwnership | undefined,
  owner: string | undefined,
): string | undefined {
  const squatter = facts?.parentSquatter ?? (facts?.squatted && facts);
  if (!squatter || (owner !== undefined && matchesPrincipal(owner, squatter.owner, squatter.uid)))
    return undefined;
  const subject = squatter === facts ? path : `a parent directory of ${path}`;
  return `${subject} (owner ${squatter.owner}, uid ${squatter.uid})`;
}

/**
 * Returns an error if an untrusted user may have pre-created the path or one of its parents in a directory such as
 * `/tmp`. Returns undefined if the path is safe to use.
 *
 * @param owner the user name or UID that the step sets as the owner. That user is trusted.
 * @param ownerSetting the name of that setting, for the message
 */
export function refuseUntrustedEntry(
  path: string,
  facts: EntryOwnership | undefined,
  owner: string | undefined,
  ownerSetting = "owner",
): Refusal | undefined {
  const squatted = describeUntrustedEntry(path, facts, owner);
  if (squatted === undefined) return undefined;
  return {
    do: "refuse",
    code: "untrusted-path-owner",
    summary: "Path belongs to another user",
    detail: `On the host, ${squatted} ${squattedReason(ownerSetting)}.`,
  };
}

/** Returns the error for an operation that is unsafe because other users can modify a path or one of its parents. */
export const refuseSharedPath = (summary: string, detail: string): Refusal => ({
  do: "refuse",
  code: "file-change-blocked",
  dependsOn: ["inputs"],
  summary,
  detail,
  failureCause: "unsafe-path",
});

/** Returns the error for a change that would give access to a file that an attacker may have moved into place. */
export const refusePrivateFile = (path: string): Refusal =>
  refuseSharedPath(
    "Cannot give access to a private file",
    `${path} is a private file that another user may have moved to this path, because that user can write to its directory or to a parent of it. Remove that write access, or check the file and change it manually.`,
  );

/**
 * Returns the requirement for reading a file or giving access to it: no user other than its owner may be able to move it
 * into place. Returns undefined if the file's group can read it, because that user may be a member.
 */
export const getPrivateFileRequirement = (
  path: string,
  { kind, mode, owner }: PathFacts,
  refusal: Refusal,
): OperationNeeds | undefined =>
  kind === "file" && (mode & 0o040) === 0 ? needTrustedPath(posix.dirname(path), refusal, owner) : undefined;

/**
 * Returns an error if a step would write to a file that an untrusted user may have pre-created. If `owner` is set, only
 * the parent directories are checked, because the file itself will be replaced. The check is skipped while `owner` is
 * unknown.
 */
export function refuseUntrustedFile(
  path: string,
  facts: EntryOwnership | undefined,
  { owner }: MetadataSettings,
): Refusal | undefined {
  if (owner === null) return refuseUntrustedEntry(path, facts, undefined);
  return typeof owner === "string" && facts?.parentSquatter
    ? refuseUntrustedEntry(path, facts, owner)
    : undefined;
}
