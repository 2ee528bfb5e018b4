/** @module Checks a `needs` claim against the state that the other steps of a run leave (rule 5). */

import { mayPrecede, mustPrecede } from "./changes.ts";
import { type Claim, isOnObject } from "./claim.ts";
import type { Step } from "./host-model.ts";
import { precedes } from "./host-model.ts";
import type { Key } from "./key.ts";
import { isSameKey } from "./key.ts";
import type { Transition } from "./transition.ts";
import {
  acceptsValue,
  creationKey,
  deletionKey,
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
  if (!hasKey(claim, need.key)) return false;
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

/** Checks whether a step is certain to have set another value when a handler runs, and no step may set the needed one. */
export function isContradicted(steps: readonly Step[], handler: Step, need: Claim): boolean {
  const setters = steps.flatMap((step) =>
    step.claims
      .filter((claim) => claim.role === "sets" && hasKey(claim, need.key))
      .map((claim) => ({ step, claim })),
  );
  return (
    setters.every(({ claim }) => violates(claim, need)) &&
    setters.some(
      ({ step, claim }) =>
        step.isCertain && !claim.isInitialOnly && (!step.isChanging || precedes(step, handler)),
    )
  );
}

/**
 * Checks whether only disabled or removed steps claim an object. It may still exist, because it can have another source.
 *
 * @param needs the claims on the keys under which steps can supply the object
 */
export function isWithdrawn(
  steps: readonly Step[],
  withdrawn: readonly Claim[],
  needs: readonly Claim[],
): boolean {
  const isRelated = (claim: Claim) => claim.role !== "forbids" && needs.some(({ key }) => hasKey(claim, key));
  return (
    withdrawn.some(isRelated) && !steps.some(({ isCertain, claims }) => isCertain && claims.some(isRelated))
  );
}

const hasKey = ({ key, configuredKey = key }: Claim, wanted: Key): boolean =>
  isSameKey(key, wanted) || isSameKey(configuredKey, wanted);
