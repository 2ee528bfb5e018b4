/**
 * @module Decides what a removal does with its object (rule G4). The plan, its review and the apply all use this result. The
 * table "What a removal does" in `docs/dev/rules.md` lists the same cases in the same order.
 */

import type { KeepOnHostReason } from "./plan-decision.ts";

/** The causes for which an instance leaves the state without a connection to its host. */
const disconnectedCauses = ["host_gone", "host_removed", "host_replaced", "forgotten"] as const;

type DisconnectedCause = (typeof disconnectedCauses)[number];

/** Checks whether a cause, or the reason that it leads to, keeps the apply from contacting the host. */
export const avoidsHost = (cause: string | undefined): cause is DisconnectedCause =>
  disconnectedCauses.some((one) => one === cause);

/**
 * The event that ends the management of an object. The other values are explained in {@link KeepOnHostReason}.
 *
 * - `undeclared`: the step, its key or its module is removed or disabled, or the step now names another object.
 * - `released`: a destroy, the removal of the host, or a replacement by the same object. Nobody has withdrawn any access.
 * - `live_condition`: a `when` that uses a read is false (rule L3).
 */
export type RemovalCause = "undeclared" | "released" | "live_condition" | "module_kept" | DisconnectedCause;

/** The findings of a read. A missing field counts as false, so a decision without facts never keeps too much. */
export interface RemovalFacts {
  /** The package that has claimed the file since Conn3x created it. */
  readonly package?: string | undefined;
  /** Whether the object has changed on the host in a way that the step's `drift` block tolerates (rules D1 and D2). */
  readonly isModified?: boolean;
  /** Whether the deletion or revocation would perform no operation. */
  readonly needsNoOperation?: boolean | undefined;
}

/** Everything that {@link decideRemoval} considers. */
export interface RemovalEvidence {
  readonly cause: RemovalCause;
  /** False for a kind that leaves nothing to delete, such as `command`, and for a held object that is missing. */
  readonly hasObject: boolean;
  /** The step's own setting, as it was last applied. */
  readonly onRemove: "delete" | "keep" | undefined;
  /** Whether `on_remove` defaults to `keep` for the kind. */
  readonly keepsByDefault: boolean;
  /** How much of the object was missing before Conn3x created it. */
  readonly created: "object" | "parts" | "nothing";
  /** Whether the step has declared access that its removal must end, whoever created the object. */
  readonly declaresAccess: boolean;
  /** Whether the step has declared grants in a file, which a removal can revoke without deleting that file. */
  readonly declaresGrants?: boolean;
  /** The relation to another instance that still declares the object, if there is one. */
  readonly claimant?: Extract<KeepOnHostReason, "shared" | "same_object" | "managed_contents"> | undefined;
  /** Whether the step has declared parts, such as group memberships, that the claimant does not declare. */
  readonly hasUnclaimedParts?: boolean;
  readonly facts?: RemovalFacts;
}

/**
 * The extent of a revocation. An `account` stays on the host and only loses access. An `adopted` object would stay if it
 * granted no access, whereas a `created` one would be deleted in any case. With `grants`, a file stays and only loses the
 * grants that the step declared.
 */
export type RevocationReason = "account" | "adopted" | "created" | "grants";

/** The result of {@link decideRemoval}. */
export type RemovalDecision =
  | { readonly outcome: "delete"; readonly reason: "on_remove" | "created" }
  | { readonly outcome: "revoke"; readonly reason: RevocationReason }
  | { readonly outcome: "keep"; readonly reason: KeepOnHostReason };

/** Ranks the evidence about a removal. The first condition that holds determines the result. */
export function decideRemoval(evidence: RemovalEvidence): RemovalDecision {
  const { cause, onRemove, created, declaresAccess, claimant, facts = {} } = evidence;
  const endsAccess = declaresAccess && cause === "undeclared";
  const endsGrants = evidence.declaresGrants === true && cause === "undeclared";
  const staysByDefault = evidence.keepsByDefault && onRemove === undefined;
  const revokesAccount = endsAccess && staysByDefault && evidence.hasObject && !facts.needsNoOperation;
  const revokesUnclaimedParts = revokesAccount && evidence.hasUnclaimedParts === true;
  const isDeletable = created === "object" && facts.package === undefined && !facts.isModified;
  const wouldBeDeleted = onRemove === "delete" || (isDeletable && !staysByDefault);

  if (claimant !== undefined && !avoidsHost(cause) && !revokesUnclaimedParts) return keep(claimant);
  if (!evidence.hasObject) return keep("no_object");
  if (onRemove === "keep") return keep("on_remove");
  if (avoidsHost(cause) || cause === "module_kept") return keep(cause);
  if (revokesAccount) return revoke("account");
  if (endsGrants && wouldBeDeleted) return revoke("created");
  if (endsGrants) return revoke("grants");
  if (staysByDefault || cause === "live_condition") return keep("default");
  if (endsAccess && wouldBeDeleted) return revoke("created");
  if (endsAccess) return revoke("adopted");
  if (onRemove === "delete") return remove("on_remove");
  if (created === "nothing") return keep("there_before");
  if (facts.package !== undefined) return keep("packaged");
  if (facts.isModified && !declaresAccess) return keep("modified");
  return remove("created");
}

const keep = (reason: KeepOnHostReason): RemovalDecision => ({ outcome: "keep", reason });
const revoke = (reason: RevocationReason): RemovalDecision => ({ outcome: "revoke", reason });
const remove = (reason: "on_remove" | "created"): RemovalDecision => ({ outcome: "delete", reason });

/** Checks whether the object is still on the host afterwards, as an account is even if its access is revoked. */
export const leavesObject = ({ outcome, reason }: RemovalDecision): boolean =>
  outcome === "keep" || revokesInPlace(reason);

/** Checks whether the reason of a revocation implies that the object stays on the host. */
export const revokesInPlace = (reason: string | undefined): boolean =>
  reason === "account" || reason === "grants";
