/**
 * @module Selects the instances that `on_host_removed = "forget"` and a module's `on_remove` remove from the state without
 * destroying their objects, for plans from both the embedded engine and OpenTofu.
 */

import { isDelegated, RemovalScopes } from "../../../core/index.ts";
import { getEndpoint } from "../../../host/login/index.ts";
import type { Decision, Reason } from "../../../revision/plan-decision.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import {
  type CircuitHost,
  createForgottenHostFilter,
  listForgettingBlocks,
} from "./forgotten-host-filter.ts";

/** An instance in the state. */
export interface StoredInstance {
  readonly subject: CircuitHost & Pick<InstanceIdentity, "address">;
  /** The stored object, without marks. */
  readonly object: Value;
  /** Whether the configuration still has the instance. */
  readonly isConfigured: boolean;
  /** The reason for its deletion. It is undefined before planning. */
  readonly reason?: Reason | undefined;
}

type PlannedObject = Pick<StoredInstance, "subject" | "object">;

/**
 * Finds the instances that would connect to a host which was removed from a circuit with `on_host_removed = "forget"`.
 * A step with `run_on` is only included if it acts on such a host, whichever host it belongs to.
 *
 * @param planned the instances that remain after the apply
 */
export function findForgottenInstances<T>(
  loaded: LoadedConfiguration,
  instances: readonly T[],
  describe: (instance: T) => StoredInstance,
  planned: readonly PlannedObject[] = [],
): ReadonlySet<T> {
  if (listForgettingBlocks(loaded).size === 0) return new Set();
  const all = instances.map((instance) => ({ instance, ...describe(instance) }));
  const isForgottenHost = createForgottenHostFilter(loaded, all, planned);
  const endpointOf = ({ object }: StoredInstance) => getEndpoint(getPath(object, at("ssh")));
  const own = all.filter(({ object }) => !isDelegated(object));
  const forgotten = own.filter(({ subject }) => isForgottenHost(subject));
  // A machine stays in use if another circuit or another host name still manages it.
  const endpoints = new Set(forgotten.map(endpointOf));
  for (const one of own) if (one.isConfigured) endpoints.delete(endpointOf(one));
  const delegated = all.filter(
    (one) => isDelegated(one.object) && !one.isConfigured && endpoints.has(endpointOf(one)),
  );
  return new Set([...forgotten, ...delegated].map(({ instance }) => instance));
}

/**
 * Finds the deletions that must leave their objects on the host, each with the responsible setting.
 *
 * @param instances the stored instances. Those with a `reason` are deleted.
 * @param planned the instances that remain after the apply, with their planned objects
 */
export function findRetainedInstances<T>(
  loaded: LoadedConfiguration,
  instances: readonly T[],
  describe: (instance: T) => StoredInstance,
  planned: readonly PlannedObject[],
): ReadonlyMap<T, "host_removed" | "module_kept"> {
  const forgotten = findForgottenInstances(loaded, instances, describe, planned);
  const scopes = new Map<string | undefined, RemovalScopes>();
  const getScopes = ({ circuit }: CircuitHost): RemovalScopes =>
    scopes.getOrInsertComputed(circuit, () => new RemovalScopes());
  for (const { subject, object } of planned) getScopes(subject).record(object);
  const retained = new Map<T, "host_removed" | "module_kept">();
  for (const instance of instances) {
    const { subject, object, reason } = describe(instance);
    if (reason === undefined) continue;
    if (forgotten.has(instance)) retained.set(instance, "host_removed");
    // A partial run may not plan the step that lists the scope, so the reason is checked as well.
    else if (reason.kind !== "deposed" && !reason.keyRemoved && getScopes(subject).keeps(object))
      retained.set(instance, "module_kept");
  }
  return retained;
}

/**
 * Checks whether a result of {@link findRetainedInstances} replaces the provider's decision. A module's `on_remove` only
 * concerns objects that would be deleted, and does not suppress actions that run on deletion.
 */
export const overridesDecision = (setting: "host_removed" | "module_kept", { keeps }: Decision): boolean =>
  setting === "host_removed" || keeps === undefined;
