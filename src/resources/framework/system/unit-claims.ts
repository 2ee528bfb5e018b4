/** @module Declares the claims of the kinds that start, enable or mask a unit. */

import type { Claim } from "../../../model/claim.ts";
import { propertyKey } from "../../../model/key.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";

type Flag = MaybeUnknown<boolean> | null;

/** The state that a step requires of a unit. Null means that the step does not manage that part. */
interface RequiredUnitState {
  readonly running?: Flag;
  readonly enabled?: Flag;
  readonly masked?: Flag;
}

/** Returns the key of a unit's state. It is the same with and without the suffix `.service`. */
export const getUnitKey = (name: string): string => `unit:${name.replace(/\.service$/, "")}`;

/**
 * Returns the claims on the state of a unit. A unit that is running or enabled must not be masked.
 *
 * @param source the setting that determines the whole state, if the kind has no separate setting for each part
 */
export function claimUnitState(name: string, state: RequiredUnitState, source?: string): readonly Claim[] {
  const claim = (part: keyof RequiredUnitState, value: boolean, setting: string): Claim => ({
    key: propertyKey([getUnitKey(name)], part),
    role: part === setting ? "sets" : "needs",
    value: String(value),
    setting: source ?? setting,
  });
  return (["running", "enabled", "masked"] as const).flatMap((part) => {
    const value = state[part];
    if (typeof value !== "boolean") return [];
    return [claim(part, value, part), ...(value && part !== "masked" ? [claim("masked", false, part)] : [])];
  });
}

/** Returns the claim that no step stops a unit. */
export const needRunningUnit = (name: string): Claim => ({
  key: propertyKey([getUnitKey(name)], "running"),
  role: "needs",
  value: "true",
  setting: "name",
});
