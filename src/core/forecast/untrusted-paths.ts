/**
 * @module Finds the steps that let an untrusted user modify a path. Host scripts refuse some operations at and below such a
 * path (see `safety-checks.sh`), but the facts that the plan has read do not show that yet.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { parseModeChange } from "../../values/file-mode.ts";
import { isWithin, removeExtraSlashes } from "../../values/host-path.ts";
import { knownSetting, type PathRequirement } from "../objects/path-conflicts.ts";
import type { DeferredError } from "../provider.ts";
import type { Footprint } from "./footprint.ts";

/** Checks whether applying a step is certain to let an untrusted user modify a path or one of its parents. */
export const makesPathUntrusted = (
  { claims }: Footprint,
  { path, trustedUsers }: NonNullable<DeferredError["ifUntrusted"]>,
): boolean =>
  claims.some(
    (claim) => isWithin(removeExtraSlashes(path), claim.written) && grantsWriteAccess(claim, trustedUsers),
  );

/** Checks whether a step's owner, mode or ACL entry is certain to let an untrusted user modify its own path. */
export function grantsWriteAccess(
  { instance: { planned }, setting, fileType, fills, grants }: PathRequirement,
  trustedUsers: readonly string[],
): boolean {
  // Write access for the group is harmless if it is the private group of a trusted owner. The same holds for an ACL
  // entry, because its mask takes the place of the group bits.
  const distrustsGroups = trustedUsers.every((user) => user === "root");
  if (grants !== undefined) return distrustsGroups && grants.permissions.includes("w");
  if (setting !== "path" || fills) return false;
  const [owner, mode] = [knownSetting(planned, "owner"), knownSetting(planned, "mode")];
  // A numeric ID may belong to a trusted user.
  if (typeof owner === "string" && /\D/.test(owner) && !trustedUsers.includes(owner)) return true;
  const bits = (typeof mode === "string" && parseModeChange(mode)?.(0, fileType === "directory")) || 0;
  const isSticky = (bits & 0o1000) !== 0;
  return !isSticky && (bits & (distrustsGroups ? 0o022 : 0o002)) !== 0;
}

/** Explains that the problem which an error describes is the result of an earlier step. */
export const asConsequence = (error: Diagnostic): Diagnostic => ({
  ...error,
  detail: `${error.detail} An earlier step of this run grants that access through an owner, a mode or an ACL entry.`,
});
