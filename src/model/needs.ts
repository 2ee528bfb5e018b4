/** @module Checks a `needs` claim against the state that the other steps of a run leave (rule 5). */

import { mayPrecede, mustPrecede } from "./changes.ts";
import type { Claim } from "./claim.ts";
import { precedes } from "./host-model.ts";
import { isSameKey } from "./key.ts";
import type { Transition } from "./transition.ts";
import {
  acceptsValue,
  creationKey,
  deletionKey,
  isOnObject,
  listObjects,
  mayChangeKey,
  mustChangeKey,
} from "./transition.ts";

/**
 * Returns the transition that is certain to leave a need unmet, assuming that the host meets it now.
 *
 * @param transitions the transitions on the host of the step
 */
export function findBreakingTransition<T extends Transition>(
  transitions: readonly T[],
  step: Transition,
  need: Claim,
): T | undefined {
  if (!isOnObject(need) || need.scope === "exclusive")
    return transitions.find(
      (one) => one.claims.some((claim) => violates(claim, need)) && mustPrecede(one, step),
    );
  // The order of a deletion does not matter. A later one would let this apply succeed, and every later plan fail.
  const key = deletionKey(need.key);
  return transitions.find(
    (one) =>
      one.isCertain &&
      mayChangeKey(one, key) &&
      mustChangeKey(one, key) &&
      !mayRecreate(transitions, one, step, need),
  );
}

/** Checks whether a claim has a value that a need rejects, or uses an object that must be unused. */
export function violates(claim: Claim, need: Claim): boolean {
  if (![claim.key, claim.configuredKey].some((key) => key !== undefined && isSameKey(key, need.key)))
    return false;
  if (need.scope === "exclusive") return claim.role === "needs" || claim.role === "creates-if-missing";
  return claim.except === undefined && !acceptsValue(need, claim);
}

/** Checks whether a deleted object may be back in time. An unchanged step does not need it until the next plan. */
export const mayRecreate = (
  transitions: readonly Transition[],
  deletion: Transition,
  step: Transition,
  need: Claim,
): boolean =>
  transitions.some(
    (one) =>
      one !== deletion &&
      !one.isRemoval &&
      listObjects([need]).some((key) => mayChangeKey(one, creationKey(key))) &&
      (deletion.isRemoval || !precedes(one, deletion)) &&
      (!step.isChanging || mayPrecede(one, step)),
  );
