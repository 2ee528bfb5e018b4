/** @module Lists the instances of a configuration without reading the state or planning. */

import type { InstanceKey } from "../../values/address.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../evaluate/names/early-scopes.ts";
import {
  expandResource,
  type InstanceExpansion,
  listInstanceKeys,
} from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject, type InstanceIdentity } from "../evaluate/resources/instance-identity.ts";

/** The identity of an instance, with the address of its resource. */
export interface ResourceInstanceIdentity extends InstanceIdentity {
  readonly resource: string;
  readonly key?: InstanceKey;
  /** Set if this entry stands for a whole resource, because its `for_each` or `count` cannot be evaluated yet. */
  readonly hasUnknownKeys?: true;
}

/** Evaluates the `count` or `for_each` of each resource. An entry is undefined if it is invalid or not known yet. */
export function expandBeforePlanning(
  loaded: LoadedConfiguration,
): ReadonlyMap<string, InstanceExpansion | undefined> {
  const scopes = getEarlyScopes(loaded.evalContext);
  return new Map(
    [...loaded.resources].map(([address, { resource, module }]) => [
      address,
      expandResource(resource, scopes.scope({}, undefined, module)).expansion,
    ]),
  );
}

export function listConfiguredInstances(loaded: LoadedConfiguration): readonly ResourceInstanceIdentity[] {
  return [...expandBeforePlanning(loaded)].flatMap(([address, expansion]): ResourceInstanceIdentity[] => {
    const { resource } = loaded.resources.get(address)!;
    if (expansion === undefined)
      return [
        { ...getInstanceSubject(resource, address, undefined), resource: address, hasUnknownKeys: true },
      ];
    return listInstanceKeys(expansion).map((key) => ({
      ...getInstanceSubject(resource, address, key, expansion),
      resource: address,
      key,
    }));
  });
}
