/** @module Relates the instances whose objects use another object to the instances that manage that object. */
import { indexEnclosingClaims } from "./claim-index.ts";
import { type Claimant, getClaims } from "./instance-claims.ts";

/** Returns a pair for each instance that uses the object of another one, such as a container and its network. */
export function findUsedObjects<I extends Claimant>(
  instances: readonly I[],
): readonly (readonly [user: I, owner: I])[] {
  const claims = instances.flatMap(getClaims);
  const uses = claims.filter(({ uses }) => uses !== undefined);
  if (uses.length === 0) return [];
  const findOwners = indexEnclosingClaims(claims.filter(({ uses }) => uses === undefined));
  return uses.flatMap((use) => findOwners(use).map((owner) => [use.instance, owner.instance] as const));
}
