/**
 * @module Decides what the removal of a step does to a database account that stays on its server (rule G4).
 *
 * A removal that ends a login leaves a mark on the account. A step that finds the mark treats the account as one that it
 * creates, so it enables the login and its own removal ends it again. An account without the mark is only adopted.
 */
import { includesKey, isCreated, type Ownership, ownObject, sharedAccount } from "../../framework/index.ts";

/** Checks whether a removal may revoke anything. It does not if another step declares the account. */
export const endsAccess = ({ keepsAccess, kept }: Ownership): boolean =>
  !keepsAccess && !includesKey(kept, sharedAccount);

/** @param isOwnLogin whether Conn3x connects with the account */
export const endsLogin = (ownership: Ownership, isOwnLogin: boolean): boolean =>
  endsAccess(ownership) && isCreated(ownership, ownObject) && !isOwnLogin;

/** Returns the end of a sentence that explains why an account keeps its login. */
export function explainKeptLogin(ownership: Ownership, isOwnLogin: boolean): string {
  if (isOwnLogin) return ", because Conn3x connects with it.";
  return isCreated(ownership, ownObject) ? "." : ", because Conn3x did not create it.";
}

export const restoredLoginText = "restores the login that the removal of a step has ended";
