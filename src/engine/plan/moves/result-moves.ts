/** @module Moves the results of `run_once` commands to the new host of their circuit's `run_once` steps (rule C26). */

import { hasResult, runsOnce, upgradeState, withNewLogin, withoutMachine } from "../../../core/index.ts";
import { type InstanceKey, splitResourceAddress } from "../../../values/address.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../../evaluate/names/early-scopes.ts";
import { expandResource, hasKey, listInstanceKeys } from "../../evaluate/resources/instance-expansion.ts";
import { serializeValue } from "../../state/serialize-value.ts";
import type { MutableState } from "../../state/state.ts";
import { parseHostKey } from "../../step-address.ts";
import { createLoginLookup } from "../ssh-settings-lookup.ts";
import { addMoves, type MovedInstance, type StateAfterMoves } from "../stored/moved-blocks.ts";
import { listRunOnceSteps } from "../stored/run-once-hosts.ts";

/** Returns the `run_once` steps that have a result instead of an object. */
export const listResultSteps = (loaded: LoadedConfiguration): readonly LoadedResource[] =>
  listRunOnceSteps(loaded).filter(({ type }) => runsOnce(type.name));

/**
 * Pairs each new instance of a step with the result that has the same `for_each` key.
 *
 * @param leaving the stored instances that are no longer configured, without marks
 */
export function pairResults<T extends { readonly key: InstanceKey }>(
  { type }: LoadedResource,
  leaving: readonly { readonly key: InstanceKey; readonly object: Value }[],
  added: readonly T[],
) {
  const results = Map.groupBy(
    leaving.filter(({ object }) => hasResult(type.name, object)),
    ({ key }) => parseHostKey(key)?.own,
  );
  return added.flatMap((to) => {
    const from = results.get(parseHostKey(to.key)?.own)?.[0];
    return from === undefined ? [] : { from, to };
  });
}

/**
 * Applies the moves to a copy of the state. They ignore options such as `-limit`, because a run that selects only the old
 * host would delete the result, and one that selects a third host needs it.
 *
 * @param isStarted checks whether an interrupted run has begun to create an instance
 */
export function addResultMoves(
  earlier: StateAfterMoves,
  loaded: LoadedConfiguration,
  isStarted: (resource: string, key: InstanceKey) => boolean,
): StateAfterMoves {
  const found = listResultSteps(loaded)
    .flatMap((step) => findStoredPairs(step, earlier.state, loaded))
    .filter(({ step, to }) => !isStarted(step.resource.address, to.key));
  const logins = createLoginLookup(loaded);
  const moves = found.map(({ step: { resource, type }, from, to }): MovedInstance => {
    const { address } = resource;
    const stored = earlier.state.get(address, from.key)!;
    const object = withNewLogin(type.name, from.object, logins.forInstance(address, to.key));
    return {
      from: { resource: address, key: from.key },
      to: { ...splitResourceAddress(address), key: to.key },
      transferred: {
        ...stored,
        schemaVersion: type.schema.version,
        attributes: serializeValue(object, type.objectType, true),
        private: withoutMachine(type.name, stored.private),
      },
    };
  });
  return addMoves(earlier, moves);
}

/** The new instances are those of this shard, because a result cannot move to another state. */
function findStoredPairs(step: LoadedResource, state: MutableState, loaded: LoadedConfiguration) {
  const { resource, module, type } = step;
  const stored = state.resources.get(resource.address)?.instances;
  if (stored === undefined) return [];
  const scope = getEarlyScopes(loaded.evalContext).scope({}, undefined, module);
  const { expansion } = expandResource(resource, scope);
  if (expansion === undefined) return [];
  const leaving = [...stored.values()].flatMap(({ key, schemaVersion, attributes }) => {
    if (hasKey(expansion, key)) return [];
    const object = upgradeState(type.name, type.schema, schemaVersion, attributes).value;
    return object === undefined ? [] : { key, object };
  });
  const added = listInstanceKeys(expansion).flatMap((key) => (stored.has(key) ? [] : { key }));
  return pairResults(step, leaving, added).map((pair) => ({ ...pair, step }));
}
