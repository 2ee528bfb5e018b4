/** @module Defines claims, with which a step declares the host objects and parts of objects that it manages. */

/**
 * The hierarchical name of an object on a host, from the outermost object inwards. Each segment has the form
 * `TYPE:NAME`, as in `["group:adm", "member:alice"]`. Keys are compared across all kinds.
 */
export type ClaimKey = readonly string[];

/**
 * A requirement for one object on a host. A plan fails if the claims of two steps cannot both hold.
 *
 * Every step implicitly claims its `id` and its paths. A kind declares further claims if steps with different IDs, or
 * of different kinds, can manage the same object.
 */
export interface Claim {
  readonly key: ClaimKey;
  /**
   * The required value in a normal form, or null if the object must not exist. If it is omitted, the object must exist
   * and may have any value. Messages never show it.
   */
  readonly value?: string | null;
  /**
   * Extends the claim to the objects below its key. With `exclusive`, only the objects that the same step claims may
   * exist there. With `recursive`, all of them must have the claim's value.
   */
  readonly scope?: "exclusive" | "recursive";
  /** The setting that the claim comes from. A conflict is reported at that setting. */
  readonly setting: string;
}

/** An object that a step creates implicitly if it is missing, such as the section of an INI key. */
export interface ImplicitParent {
  readonly key: ClaimKey;
  /** Whether the object is on the host. */
  readonly exists: boolean;
}

/** Returns the form of a key that is used for lookups and is stored in the state. */
export const serializeClaimKey = (key: ClaimKey): string => JSON.stringify(key);
