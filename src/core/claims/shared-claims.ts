/** @module Finds the instances that still claim an object which another instance gives up (G4). */
import type { ClaimKey } from "../../resources/framework/claim.ts";
import { indexContainedClaims, indexEnclosingClaims } from "./claim-index.ts";
import { type Claimant, getClaims, type InstanceClaim } from "./instance-claims.ts";

/** An instance with an address, which distinguishes it from its own stored or planned version. */
type AddressedClaimant = Claimant & { readonly address: string };

/** The claims of the instances that stay in the configuration. */
export interface DeclaredClaims<I> {
  /**
   * Finds another instance that needs the object of a removed instance. It either claims that object or a part of it,
   * or has a recursive claim that includes it.
   */
  findHolder(removed: I): I | undefined;
  /** Returns the keys that other instances claim at or below the keys of a stored instance. */
  listSharedKeys(stored: I): readonly ClaimKey[];
}

/** Indexes the claims of the instances that exist after the apply. */
export function indexDeclaredClaims<I extends AddressedClaimant>(declared: readonly I[]): DeclaredClaims<I> {
  const claims = declared.flatMap(getClaims).filter(({ value }) => value !== null);
  const findRecursive = indexEnclosingClaims(claims.filter(({ scope }) => scope === "recursive"));
  const findContained = indexContainedClaims(claims);
  const findShared = (claim: InstanceClaim<I>) =>
    claim.value === null
      ? []
      : findContained(claim).filter(({ instance }) => instance.address !== claim.instance.address);
  const findCovering = (claim: InstanceClaim<I>) =>
    findRecursive(claim).filter(({ key, value }) => key.length < claim.key.length && value === claim.value);
  return {
    findHolder: (removed) =>
      getClaims(removed)
        .flatMap((claim) => [...findCovering(claim), ...(claim.identifies ? findShared(claim) : [])])
        .at(0)?.instance,
    listSharedKeys: (stored) =>
      getClaims(stored)
        // A claim without a value only refers to an object, such as the role of a grant, and never deletes its parts.
        .filter(({ value }) => value !== undefined)
        .flatMap(findShared)
        .map(({ key }) => key),
  };
}
