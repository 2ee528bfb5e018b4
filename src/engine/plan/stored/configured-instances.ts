/**
 * @module Evaluates the configured instances in a refresh-only run, where references resolve to the objects that were
 * read from the hosts.
 */
import { evaluate as evaluateExpression } from "../../../lang/eval/evaluate.ts";
import { findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import type { InstanceKey } from "../../../values/address.ts";
import { isNull, type Value } from "../../../values/value.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import { listCallers } from "../../evaluate/modules/module-instance.ts";
import { type InstanceBindings, unknownBindings } from "../../evaluate/names/instance-bindings.ts";
import { ResourceValueStore } from "../../evaluate/names/resource-value-store.ts";
import { createScopeFactory, type ScopeFactory } from "../../evaluate/names/scope-factory.ts";
import {
  expandResource,
  getInstanceBindings,
  listInstanceKeys,
} from "../../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject, type InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import type { Plan } from "../../plan.ts";

export interface ConfiguredInstance {
  readonly resource: LoadedResource;
  readonly key: InstanceKey;
  readonly subject: InstanceIdentity;
  /** Evaluates the instance's configuration and marks its sensitive values. Returns undefined if evaluation fails. */
  readonly evaluate: () => Value | undefined;
  /** Evaluates one attribute, without the secrets and files that the others need. Returns undefined if it is not set. */
  readonly evaluateSetting: (name: string) => Value | undefined;
}

/**
 * Returns the configured instances, keyed by address and in dependency order. A resource is omitted if its `count` or
 * `for_each` cannot be evaluated.
 * @param plan a refresh-only plan, which supplies the values for references to other resources
 */
export function configuredInstances(
  { changes }: Plan,
  loaded: LoadedConfiguration,
): ReadonlyMap<string, ConfiguredInstance> {
  const found = new Map(changes.map(({ address, after }) => [address, after]));
  const values = new ResourceValueStore();
  const scopes = createScopeFactory({ ...loaded.evalContext, fixed: new Map() }, values, () => undefined);
  const instances = new Map<string, ConfiguredInstance>();
  for (const [name, resource] of loaded.resources) {
    // Skip modules whose `count` or `for_each` is unknown. Their placeholder addresses never match anything in the
    // state.
    if (listCallers(resource.module).some(({ self }) => self === unknownBindings)) continue;
    const { expansion } = expandResource(resource.resource, scopes.scope({}, undefined, resource.module));
    if (expansion === undefined) continue;
    values.declare(name, expansion, resource.type.objectType);
    for (const key of listInstanceKeys(expansion)) {
      const subject = getInstanceSubject(resource.resource, name, key, expansion);
      const object = found.get(subject.address);
      if (object !== undefined && !isNull(object)) values.set(name, key, object);
      const evaluate = () => decodeInstance(resource, getInstanceBindings(expansion, key), scopes);
      const evaluateSetting = (setting: string) => {
        const attribute = findAttribute(resource.resource.body, setting);
        if (attribute === undefined) return undefined;
        const scope = scopes.scope(getInstanceBindings(expansion, key), [], resource.module);
        return evaluateExpression(attribute.expression, scope).value;
      };
      instances.set(subject.address, { resource, key, subject, evaluate, evaluateSetting });
    }
  }
  return instances;
}

function decodeInstance(
  { decoder, module }: LoadedResource,
  self: InstanceBindings,
  scopes: ScopeFactory,
): Value | undefined {
  let isValid = true;
  const object = decoder.decode(scopes.scope(self, [], module), ({ severity }) => {
    isValid &&= severity !== "error";
  });
  return isValid ? object : undefined;
}
