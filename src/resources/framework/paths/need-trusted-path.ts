/** @module Declares that a script refuses a path which other users can modify. See `safety-checks.sh`. */
import type { Claim } from "../../../model/claim.ts";
import { pathKey, propertyKey } from "../../../model/key.ts";
import { parseModeChange } from "../../../values/file-mode.ts";
import { removeExtraSlashes, withAncestors } from "../../../values/host-path.ts";
import type { OperationNeeds, Refusal } from "../operation.ts";

/**
 * Returns the needs of an operation for the owner and the mode of a path and of its parents.
 *
 * @param owner a user who is trusted in addition to root and the effective user
 */
export const needTrustedPath = (path: string, refusal: Refusal, owner = "root"): OperationNeeds => ({
  error: refusal,
  explanation: "An earlier step of this run grants that access through an owner, a mode or an ACL entry.",
  listClaims(user) {
    // A numeric ID may belong to a trusted user.
    const isTrusted = (name: string) => ["root", user, owner].includes(name) || !/\D/.test(name);
    // Write access for the group is harmless if it is the private group of a trusted owner. The same holds for an ACL
    // entry, because its mask takes the place of the group bits.
    const forbidden = user === "root" && owner === "root" ? 0o022 : 0o002;
    const isRestrictive = (mode: string) => {
      const bits = parseModeChange(mode)?.(0, false) ?? 0;
      const isSticky = (bits & 0o1000) !== 0;
      return isSticky || (bits & forbidden) === 0;
    };
    return withAncestors(removeExtraSlashes(path))
      .map(pathKey)
      .flatMap((key): readonly Claim[] => [
        { key: propertyKey(key, "owner"), role: "needs", accepts: isTrusted, setting: "path" },
        { key: propertyKey(key, "mode"), role: "needs", accepts: isRestrictive, setting: "path" },
      ]);
  },
});
