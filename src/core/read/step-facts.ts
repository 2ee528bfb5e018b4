/** @module Helpers that interpret the data read from a host, for any resource type. */

import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Existence } from "../../resources/framework/read-hooks.ts";
import type { PlainObject } from "../../values/plain-data.ts";

/**
 * Returns whether the facts include the object that an instance manages.
 * @param wasCreated whether Conn3x is known to have created the object
 */
export const getExistence = (
  kind: StepKind,
  facts: unknown,
  object: PlainObject,
  wasCreated = false,
): Existence => kind.read.exists?.({ ...toReadRequest(kind, object, facts), wasCreated }) ?? true;

/** Checks whether the host has the object itself, and not only a place or a record for it. */
export const isPresent = (existence: Existence): boolean => existence === true || existence === "replica";

/** Checks whether the facts describe the object of an instance, which therefore stays in the state. */
export function belongsToInstance(
  kind: StepKind,
  facts: unknown,
  object: PlainObject,
  wasCreated = false,
): boolean {
  const existence = getExistence(kind, facts, object, wasCreated);
  return isPresent(existence) || existence === "empty";
}

/** Checks whether the host copies the object from another host. */
export const isReplica = (kind: StepKind, facts: unknown, object: PlainObject): boolean =>
  getExistence(kind, facts, object) === "replica";

/** Checks whether a read has found an object that can be adopted or imported. */
export const isOnHost = (kind: StepKind, found: ReadResult<unknown>, object: PlainObject): boolean =>
  found.state === "present" && isPresent(getExistence(kind, found.facts, object));

/** Returns the exact values that settings resolve to on the host, such as the full version of a package. */
export const exactNames = (
  kind: StepKind,
  facts: unknown,
  observed: PlainObject,
): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(kind.read.exactNames?.(toReadRequest(kind, observed, facts)) ?? {}).filter(
      (entry): entry is [string, string] => entry[1] !== null,
    ),
  );

/**
 * Checks whether the managed object exists on the host. An unreadable object is assumed to exist, so that Conn3x does
 * not record it as its own creation and delete it later.
 * @param wasCreated whether Conn3x is known to have created the object
 */
export const countsAsExisting = (
  kind: StepKind,
  found: ReadResult<unknown>,
  desired: PlainObject,
  wasCreated = false,
): boolean =>
  found.state === "present"
    ? belongsToInstance(kind, found.facts, desired, wasCreated)
    : found.state === "unreadable";
