/** @module Helpers that interpret the data read from a host, for any resource type. */

import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";

/** The implementation of any step type, such as `file` or `package`. */
export type AnyStepImplementation = StepKind;

/**
 * Checks whether the object found on the host is the one that this resource instance manages.
 * @param isCreatedByConn3x whether Conn3x is known to have created the object
 */
export const belongsToInstance = (
  kind: AnyStepImplementation,
  facts: unknown,
  object: PlainObject,
  isCreatedByConn3x = false,
): boolean =>
  kind.read.exists?.({ ...toReadRequest(kind, object, facts), wasCreated: isCreatedByConn3x }) ?? true;

/** Returns the exact values that settings resolve to on the host, such as the full version of a package. */
export const exactNames = (
  kind: AnyStepImplementation,
  facts: unknown,
  observed: PlainObject,
): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(kind.read.exactNames?.(toReadRequest(kind, observed, facts)) ?? {}).filter(
      (entry): entry is [string, string] => entry[1] !== null,
    ),
  );
