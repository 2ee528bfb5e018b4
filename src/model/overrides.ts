/** @module Determines which of the keys that a step delivers are set by later steps instead. */
import type { Claim } from "./claim.ts";
import { containsKey, getObjectKey, getProperty, isSameKey, type Key } from "./key.ts";

/**
 * Checks whether a key is overridden. The step that delivers it then neither compares nor restores it.
 *
 * @param later the claims of the steps that take precedence
 */
export const isOverridden = (key: Key, later: readonly Claim[]): boolean =>
  later.some((claim) => claim.role === "sets" && covers(claim, key));

const covers = (claim: Claim, key: Key): boolean =>
  isSameKey(claim.key, key) ||
  (claim.scope === "recursive" &&
    getProperty(claim.key) === getProperty(key) &&
    containsKey(getObjectKey(claim.key), key) &&
    !claim.except?.(key));
