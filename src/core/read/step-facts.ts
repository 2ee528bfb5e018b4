/** @module Helpers that interpret the facts of any step kind. */
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";

/** A step kind with any type of facts. */
export type AnyStepKind = StepKind<unknown, Plain>;

/**
 * Checks whether the object that the facts describe is the one that an instance manages.
 * @param isCreatedByConn3x whether Conn3x is known to have created the object
 */
export const belongsToInstance = (
  kind: AnyStepKind,
  facts: unknown,
  object: PlainObject,
  isCreatedByConn3x = false,
): boolean => kind.exists?.(facts, object, isCreatedByConn3x) ?? true;

/** Returns the exact values that settings resolve to on the host, such as the full version of a package. */
export const exactNames = (
  kind: AnyStepKind,
  facts: unknown,
  observed: PlainObject,
): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(kind.exact?.(facts, observed) ?? {}).filter(
      (entry): entry is [string, string] => entry[1] !== null,
    ),
  );
