/** @module Helpers that interpret the data read from a host, for any resource type. */
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";

/** The implementation of any step type, such as `file` or `package`. */
export type AnyStepImplementation = StepKind<unknown, Plain>;

/**
 * Checks whether the object found on the host is the one that this resource instance manages.
 * @param isCreatedByConn3x whether Conn3x is known to have created the object
 */
export const belongsToInstance = (
  kind: AnyStepImplementation,
  facts: unknown,
  object: PlainObject,
  isCreatedByConn3x = false,
): boolean => kind.exists?.(facts, object, isCreatedByConn3x) ?? true;

/** Returns the exact values that settings resolve to on the host, such as the full version of a package. */
export const exactNames = (
  kind: AnyStepImplementation,
  facts: unknown,
  observed: PlainObject,
): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(kind.exact?.(facts, observed) ?? {}).filter(
      (entry): entry is [string, string] => entry[1] !== null,
    ),
  );
