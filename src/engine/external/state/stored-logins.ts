/**
 * @module Resolves the logins for reading or deleting stored objects under an external engine. The engine passes only
 * the stored login to the provider, and that login may be out of date, for example after a reinstalled host has changed
 * its key. The configured login is used instead, as in the embedded engine.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import {
  type InstanceKey,
  instanceAddress,
  resourceAddress,
  resourceNameOf,
} from "../../../values/address.ts";
import { valuesEqual } from "../../../values/equal.ts";
import { at } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";
import { getPath } from "../../../values/walk.ts";
import type { Loaded } from "../../evaluate/load.ts";
import { Problems } from "../../evaluate/problems.ts";
import { subjectOf } from "../../evaluate/resources/subject.ts";
import { configuredLogins } from "../../plan/logins.ts";
import { loginKey, sharedValues } from "../../plan/objects/shared-values.ts";
import { leftBehind, movedFrom } from "../../plan/stored/moved-host.ts";
import { followCounts, followMoves, movesOf } from "../../plan/stored/moves.ts";
import { emptyStateFile, State } from "../../state/state.ts";
import type { StoredForRead } from "./stored-for-reads.ts";

/** The address of an instance in the state. */
export interface StoredAddress {
  /** The address of the instance's resource. */
  readonly resource: string;
  readonly key: InstanceKey;
}

/** The configured login that replaces the login of a stored object. */
export interface StoredLogin {
  /** The configured `ssh` block, without marks. */
  readonly login: Value;
  /** The warning to report if the host's address has changed since the object was created. */
  readonly moved?: Diagnostic;
}

/**
 * Resolves the configured login for a stored object.
 *
 * @param object the stored object, without marks
 * @returns the login, or undefined if the stored login should be used
 */
export type StoredLogins = (address: StoredAddress, object: Value) => StoredLogin | undefined;

/**
 * Creates a function that resolves the configured logins for stored objects.
 *
 * @param ends whether the plan is in destroy mode. If so, objects on a host whose address has changed keep their stored
 *   login.
 */
export function storedLogins(loaded: Loaded, ends: boolean): StoredLogins {
  const logins = configuredLogins(loaded);
  const share = sharedValues();
  return ({ resource, key }, object) => {
    const subject = subjectOf(loaded.resources.get(resource)?.resource, resource, key);
    const configured = logins.of(resource, key) ?? logins.besides(subject, object);
    const own = getPath(object, at("ssh"));
    if (configured === undefined || (own !== undefined && valuesEqual(configured, own))) return undefined;
    const from = movedFrom(object, configured);
    if (ends && from !== undefined) return undefined;
    const login = share(loginKey(subject.host), configured);
    const moved = leftBehind({ subject, login, movedFrom: from });
    return moved === undefined ? { login } : { login, moved };
  };
}

/**
 * Creates a function that maps a stored address to its address after `moved` blocks have been applied. The engine
 * applies these moves before it reads any instance.
 */
export function addressesNow(
  stored: readonly StoredForRead[],
  loaded: Loaded,
): (address: StoredAddress) => StoredAddress {
  const state = new State(emptyStateFile);
  for (const { resource, key, type, name, ...one } of stored)
    state.put(
      type,
      name,
      { ...one, key, tainted: false, dependencies: [], createBeforeDestroy: false },
      resourceNameOf(resource).module,
    );
  const blocks = movesOf(loaded.configuration);
  // Errors in the blocks are discarded here because the engine reports them.
  const { moves } = followCounts(followMoves(state, blocks, new Problems()), loaded);
  const now = new Map(
    [...moves.values()].map(({ from, to }) => [
      instanceAddress(from.resource, from.key),
      { resource: resourceAddress(to), key: to.key },
    ]),
  );
  return (address) => now.get(instanceAddress(address.resource, address.key)) ?? address;
}

/** A function that receives all stored instances and returns a resolver for the login of each one. */
export type ReadLogins = (
  stored: readonly StoredForRead[],
) => (one: StoredForRead, object: Value) => StoredLogin | undefined;

/** Creates the login resolver for reads, which applies `moved` blocks before it looks up the configured login. */
export const readLogins =
  (loaded: Loaded, ends: boolean): ReadLogins =>
  (stored) => {
    const logins = storedLogins(loaded, ends);
    const now = addressesNow(stored, loaded);
    return (one, object) => logins(now(one), object);
  };
